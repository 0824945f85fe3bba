import { listText } from '@quorate/protocol-api/text/caption-text'
import { type Row, singleRowsOf } from '../diagram/diagram-rows.ts'
import { cycleNote, laneList, type MessageDiagram, outagesOf } from '../diagram/message-diagram.ts'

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
      .filter(({ lane }) => !down.includes(lane) && !idle.includes(lane))
      .slice(0, maxSenders)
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
/** A timer has stopped sending after this many of its longest intervals. One interval would mistake a backoff for that. */
const maxSilentIntervals = 3

/** The messages that timers send again and again: in the cycle of a counterexample, or until the end of a run. */
function repeatedSendings(diagram: MessageDiagram) {
  const { moments } = diagram
  const endMicros = moments.at(-1)?.timeMicros
  const from =
    endMicros === undefined
      ? moments.findIndex(({ notes }) => notes.some(({ text }) => text === cycleNote))
      : moments.findIndex(({ timeMicros = 0 }) => timeMicros >= endMicros / 2)
  const timeouts = (from < 0 ? [] : singleRowsOf(diagram).slice(from)).filter(
    ({ marks, sent }) => marks[0]?.kind === 'timeout' && sent.length > 0,
  )
  const goesOn = (rows: readonly Row[]) => {
    if (endMicros === undefined) return true
    const times = rows.slice(-maxRounds).map(({ index }) => moments[index]?.timeMicros ?? 0)
    const silentMicros = endMicros - (times.at(-1) ?? 0)
    return times
      .slice(1)
      .some((micros, i) => silentMicros <= maxSilentIntervals * (micros - (times[i] as number)))
  }
  return [...new Set(timeouts.map(({ lanes }) => lanes[0] as number))].flatMap((lane) => {
    const rows = timeouts.filter(({ lanes }) => lanes[0] === lane)
    const sent = rows
      .slice(-maxRounds)
      .flatMap((row) => row.sent)
      .filter(({ label }) =>
        goesOn(rows.filter((row) => row.sent.some((one) => one.label === label))),
      )
    const receivers = [...new Set(sent.map(({ toLane }) => toLane))].sort((a, b) => a - b)
    const labels = [...new Set(sent.map(({ label }) => label))]
    return sent.length > 0 ? [{ lane, labels, receivers }] : []
  })
}
