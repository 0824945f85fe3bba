import { useComputed } from '@preact/signals'
import { type LogCell, maxOf, type NodeId } from '@quorate/protocol-api'
import type { Player } from '../state/player.ts'
import { toneOf } from '../ui/period-tone.ts'
import { indexAt, type LogAt, logAt } from '../ui/recording-at.ts'
import { isNarrow } from '../ui/viewport.ts'

const maxRows = 7

/** The tails of the nodes' logs side by side, with the committed entries marked. */
export function Logs({ player }: { readonly player: Player }) {
  const positions = useComputed(() =>
    player.recording.value.logs
      .slice(0, maxRows)
      .map((log) => indexAt(log, player.shownMicros.value))
      .join(),
  )
  const at = positions.value.split(',')
  const logs = player.recording.value.logs
    .slice(0, maxRows)
    .map((log, node) => logAt(log, Number(at[node])))
  const columns = isNarrow.value ? 4 : 5
  const last = maxOf([columns, ...logs.map((log) => log?.lastIndex ?? 0)])
  const indexes = Array.from({ length: columns }, (_, index) => last - columns + 1 + index)
  return (
    <div class="logs">
      <div class="heading">
        <h2>Logs{player.recording.value.nodes > maxRows && ` of nodes 0 to ${maxRows - 1}`}</h2>
        <p class="key">underlined: committed</p>
        <p class="key">dashed: uncommitted</p>
      </div>
      <table aria-label="Logs">
        <thead>
          <tr>
            <th scope="col">
              <span class="unseen">node</span>
            </th>
            {indexes.map((index, column) => (
              <th key={column} scope="col">
                {index}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {player.order.value
            .filter((node) => node < maxRows)
            .map((node, row, nodes) => (
              <LogRow
                key={node}
                player={player}
                node={node}
                above={nodes[row - 1]}
                log={logs[node]}
                indexes={indexes}
              />
            ))}
        </tbody>
      </table>
    </div>
  )
}

function LogRow({
  player,
  node,
  above,
  log,
  indexes,
}: {
  readonly player: Player
  readonly node: NodeId
  readonly above: NodeId | undefined
  readonly log: LogAt | undefined
  readonly indexes: readonly number[]
}) {
  const isCut =
    above !== undefined &&
    !player.sides.value.some((side) => side.includes(above) && side.includes(node))
  const leads = player.nodeStates.value[node]?.value?.summary?.status === 'leader'
  return (
    <tr class={isCut ? 'cut' : ''}>
      <th scope="row" class={leads ? 'leads' : ''}>
        {node}
      </th>
      {indexes.map((index, column) => {
        const cell = log?.cell(index)
        if (!log || !cell) return <td key={column} />
        return (
          <td key={column}>
            {index < log.firstIndex ? (
              <span class="entry kept" title="in the snapshot" />
            ) : (
              <Entry cell={cell} isCommitted={index <= log.committedIndex} />
            )}
          </td>
        )
      })}
    </tr>
  )
}

export function Entry({
  cell,
  isCommitted,
}: {
  readonly cell: LogCell
  readonly isCommitted: boolean
}) {
  return (
    <span
      class={`entry ${toneOf(cell.hue ?? cell.period)} ${isCommitted ? 'committed' : 'open'}`}
      title={cell.text}
    >
      <b>{cell.period}</b> {cell.text}
      {!isCommitted && <span class="unseen">, not committed</span>}
    </span>
  )
}
