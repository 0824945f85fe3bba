import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { type FamilyProps, latestAt } from '../../../families/playback.ts'
import { toneOf } from '../../../ui/period-tone.ts'
import { cutAt, indexAt, logAt } from '../../../ui/recording-at.ts'
import { CellRows } from './cell-rows.tsx'

/** What a node regards as its history: the commands that it has committed, or the names of its chain's blocks. */
export function historyAt(
  { logs, family: { chain } }: Recording,
  node: NodeId,
  micros: Micros,
): string[] {
  if (chain) {
    const names: string[] = []
    let block = chain.blocks[latestAt(chain.tips[node] ?? [], micros)?.tip ?? 0]
    for (; block?.parent !== undefined; block = chain.blocks[block.parent])
      names.unshift(block.name)
    return names
  }
  const changes = logs[node] ?? []
  const log = logAt(changes, indexAt(changes, micros))
  const texts = Array.from(
    { length: log?.committedIndex ?? 0 },
    (_, i) => log?.cell(i + 1)?.text ?? '',
  )
  return texts.filter((text) => text !== 'no-op')
}

/** Each node's commands, which are writes such as `x=1`, and the state that they lead to. */
export function AppliedCommands({ playback }: FamilyProps) {
  const [recording, micros] = [playback.recording.value, playback.cursorMicros.value]
  const rows = recording.nodeStates.map((states, node) => {
    const commands = historyAt(recording, node, micros)
    const isDown = latestAt(states, micros)?.condition === 'down'
    const state = ['x', 'y'].flatMap(
      (key) => commands.findLast((text) => text.startsWith(key)) ?? [],
    )
    const cells = commands.map((text) => ({ text, tone: toneOf(text.startsWith('x') ? 1 : 2) }))
    return { head: `node ${node}`, cells, isDown, tail: isDown ? 'crashed' : state.join(', ') }
  })
  return <CellRows rows={rows} columns={5} />
}

const columns = 7

/** The end of each node's history. Entries on which the nodes disagree are coloured. */
export function Histories({ playback }: FamilyProps) {
  const [recording, micros] = [playback.recording.value, playback.cursorMicros.value]
  const histories = recording.nodeStates.map((_, node) => historyAt(recording, node, micros))
  const longest = histories.reduce((length, history) => Math.max(length, history.length), 0)
  const first = Math.max(0, longest - columns)
  const rows = histories.map((history, node) => ({
    head: `node ${node}`,
    cells: history.slice(first).map((entry, column) => {
      const at = first + column
      const isForked = histories.some((other) =>
        other.slice(0, at + 1).some((one, i) => one !== history[i]),
      )
      const tone = isForked ? toneOf(histories[0]?.[at] === entry ? 1 : 5) : 'none'
      return { text: String(at + 1), tone }
    }),
  }))
  const half = rows.length / 2
  return (
    <div class={cutAt(recording, micros) ? 'two-sides is-cut' : 'two-sides'}>
      <CellRows rows={rows.slice(0, half)} columns={columns} />
      <small class="fault">partitioned</small>
      <CellRows rows={rows.slice(half)} columns={columns} />
    </div>
  )
}
