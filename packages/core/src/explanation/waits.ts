import { type Row, singleRowsOf } from '../diagram/diagram-rows.ts'
import { laneList, type MessageDiagram, outagesOf } from '../diagram/message-diagram.ts'
import { listText } from '../model/caption-text.ts'

/**
 * Says what the participants of a stalled run do at its end: who is down, who keeps sending what without getting
 * any further, and who has nothing left to wait for. A request that is sent to a crashed node leaves no event, so the
 * explanation cannot show that attempt.
 * @param known what only the engine knows, such as which client waits
 */
export function waitsAtEnd(diagram: MessageDiagram, known: readonly string[]): string[] {
  const { lanes, finalStates = [] } = diagram
  const namesOf = (indexes: readonly number[]) => laneList(indexes.map((lane) => lanes[lane]))
  const down = [...lanes.keys()].filter((lane) => {
    const last = outagesOf(diagram, lane).at(-1)
    return last !== undefined && last[1] === undefined
  })
  const idle = finalStates
    .filter(({ timers, down: isDown }) => !isDown && timers?.length === 0)
    .map(({ lane }) => lane)
  const verb = (group: readonly number[], one: string, many: string) =>
    `${namesOf(group)} ${group.length === 1 ? one : many}`
  const waits = [
    ...known,
    ...repeatedSendings(diagram)
      .filter(({ lane }) => !down.includes(lane))
      .map(
        ({ lane, labels, receivers }) =>
          `${lanes[lane]?.name} keeps sending ${listText(labels)} to ${namesOf(receivers)}`,
      ),
    ...(down.length > 0 ? [`${verb(down, 'is', 'are')} down`] : []),
    ...(idle.length > 0
      ? [
          `${verb(idle, 'has', 'have')} no timer set, and only ${idle.length === 1 ? 'reacts' : 'react'} to messages`,
        ]
      : []),
  ]
  return waits.length > 0 ? waits : ['no node is down, and no timer keeps sending anything']
}

const maxSenders = 4
/** A node's latest timeouts stand for all of them. */
const maxRounds = 8

/** The messages that timers send again and again, in the cycle of a counterexample or the last half of a run. */
function repeatedSendings(diagram: MessageDiagram) {
  const { moments } = diagram
  const endMicros = moments.at(-1)?.timeMicros
  const from =
    endMicros === undefined
      ? moments.findIndex(({ notes }) => notes.some(({ kind }) => kind === 'violation'))
      : moments.findIndex(({ timeMicros = 0 }) => timeMicros >= endMicros / 2)
  const byLane = new Map<number, Row[]>()
  for (const row of singleRowsOf(diagram).slice(from)) {
    const lane = row.lanes[0] as number
    if (row.marks[0]?.kind === 'timeout' && row.sent.length > 0)
      byLane.set(lane, [...(byLane.get(lane) ?? []).slice(-maxRounds), row])
  }
  return [...byLane]
    .filter(([, rows]) => endMicros === undefined || rows.length > 1)
    .slice(0, maxSenders)
    .map(([lane, rows]) => {
      const sent = rows.flatMap((row) => row.sent)
      const receivers = [...new Set(sent.map(({ toLane }) => toLane))].sort((a, b) => a - b)
      return { lane, labels: [...new Set(sent.map(({ label }) => label))], receivers }
    })
}
