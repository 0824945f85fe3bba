import { useSignal } from '@preact/signals'
import type { NodeId } from '@quorate/protocol-api'
import { useRef } from 'preact/hooks'
import { toneOf } from '../../ui/period-tone.ts'
import { useSize } from '../../ui/use-size.ts'
import { type FamilyProps, isByzantineAt, latestAt } from '../playback.ts'
import { quorumText } from '../quorum-text.ts'
import '../family.css'
import './views.css'
import { outcomeOf, type View, viewsAt } from './views-at.ts'

type Tally = View['tallies'][number]

const labelWidth = 88
const minColumnWidth = 84
const maxColumns = 9
/** The space between two blocks, which the arrow to a direct parent crosses. */
const gap = 18
/** With more nodes than this, a tally is a plain bar without their numbers. */
const maxNumberedSlots = 7

/** Shows the recent views as one node sees them. A block's arrow to its parent leaps over nullified views. */
export default function ViewsView({ playback }: FamilyProps) {
  const micros = playback.cursorMicros.value
  const recording = playback.recording.value
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const conditionOf = (node: NodeId) =>
    latestAt(recording.nodeStates[node] ?? [], micros)?.condition
  /** The node that the user has chosen; undefined for the first correct one that is up. */
  const chosen = useSignal<NodeId | undefined>(undefined)
  const observer =
    nodes.find((node) => node === chosen.value) ??
    nodes.find((node) => conditionOf(node) === 'up' && !isByzantineAt(recording, node, micros)) ??
    0
  const section = useRef<HTMLElement>(null)
  const width = useSize(section).width - labelWidth
  const columns = Math.max(2, Math.min(maxColumns, Math.floor(width / minColumnWidth)))
  const views = viewsAt(recording, observer, micros).slice(-columns)
  return (
    <section class="family views" aria-labelledby="views-title" ref={section}>
      <div class="heading">
        <h2 id="views-title">Recent views</h2>
        <label class="key">
          as seen by{' '}
          <select
            value={observer}
            onChange={({ currentTarget }) => {
              chosen.value = Number(currentTarget.value)
            }}
          >
            {nodes.map((node) => (
              <option key={node} value={node}>
                node {node}
                {conditionOf(node) === 'down' ? ' (down)' : ''}
              </option>
            ))}
          </select>
        </label>
      </div>
      <Columns
        views={views}
        nodes={nodes.length}
        columnWidth={Math.max(minColumnWidth, Math.floor(width / columns))}
      />
      <p class="key">
        Each arrow points to a block’s parent. It may leap over a view only if that view is
        nullified, and a view that was finalised never is.
      </p>
    </section>
  )
}

function Columns(props: {
  readonly views: readonly View[]
  readonly nodes: number
  readonly columnWidth: number
}) {
  const { views, nodes, columnWidth } = props
  const [first] = views
  if (first === undefined) return null
  const style = { inlineSize: `${labelWidth + views.length * columnWidth}px`, '--gap': `${gap}px` }
  return (
    <table style={style}>
      <thead>
        <tr>
          <td style={{ inlineSize: `${labelWidth}px` }} />
          {views.map(({ key, view, leader, nullified, current }) => (
            <th key={key} scope="col" class={toneOf(view)} aria-current={current || undefined}>
              {nullified ? <s>view {view}</s> : <b>view {view}</b>}
              <small>leader {leader}</small>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        <tr class="blocks">
          <th scope="row">block</th>
          {views.map((view) => (
            <td key={view.key} class={toneOf(view.view)}>
              <BlockCell view={view} firstView={first.view} columnWidth={columnWidth} />
            </td>
          ))}
        </tr>
        {first.tallies.map(({ name, thresholds }, row) => (
          <tr key={name}>
            <th scope="row">
              {name}
              {thresholds.map(({ count, outcome }) => (
                <small key={outcome}>
                  {count}: {outcome}
                </small>
              ))}
            </th>
            {views.map(({ key, view, tallies }) => (
              <td key={key} class={name === 'nullify' ? 'none' : toneOf(view)}>
                {tallies[row] && <TallyCell tally={tallies[row]} nodes={nodes} />}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function BlockCell(props: {
  readonly view: View
  readonly firstView: number
  readonly columnWidth: number
}) {
  const { view, firstView, columnWidth } = props
  const { block, final, notarised, nullified } = view
  const state = final ? 'final' : notarised ? 'notarised' : block ? 'proposed' : 'absent'
  return (
    <>
      <span class={`block ${state} ${nullified ? 'nullified' : ''}`}>
        {block?.text}
        {block && block.parentView > 0 && (
          <>
            <span class="unseen">, extends view {block.parentView}, </span>
            <ParentArrow
              views={view.view - Math.max(block.parentView, firstView - 1)}
              leaps={view.view - block.parentView > 1}
              columnWidth={columnWidth}
            />
          </>
        )}
      </span>
      <small>{outcomeOf(view)}</small>
    </>
  )
}

/** Its origin is the top left corner of the child. It ends `views` columns further left. */
function ParentArrow(props: {
  readonly views: number
  readonly leaps: boolean
  readonly columnWidth: number
}) {
  const { views, leaps, columnWidth } = props
  const end = (1 - views) * columnWidth - gap - 12
  const rise = Math.min(36, 20 + 4 * views)
  const path = leaps
    ? `M12 0 C12 ${-rise} ${end} ${-rise} ${end} -2 m-3.5 -6 l3.5 6 l5 -5`
    : `M0 16 H${2 - gap} m5 -4 l-5 4 l5 4`
  return (
    <svg aria-hidden="true">
      <path d={path} />
    </svg>
  )
}

/** The senders fill the slots from the left, so that each threshold is a fixed mark. */
function TallyCell({ tally, nodes }: { readonly tally: Tally; readonly nodes: number }) {
  const { from, conflicting, thresholds } = tally
  const senders = [...from, ...conflicting]
  const next = thresholds.find(({ count }) => from.length < count)
  const needed = (next ?? thresholds.at(-1))?.count ?? 0
  return (
    <>
      <span class={`tally ${nodes > maxNumberedSlots ? 'bar' : ''}`} aria-hidden="true">
        {Array.from({ length: nodes }, (_, slot) => {
          const state = slot < from.length ? 'with' : slot < senders.length ? 'against' : ''
          const mark = thresholds.some(({ count }) => count === slot + 1) ? 'mark' : ''
          return (
            <i key={slot} class={`${state} ${mark}`}>
              {nodes <= maxNumberedSlots && senders[slot]}
            </i>
          )
        })}
      </span>
      <small class={senders.length > 0 ? '' : 'unseen'}>
        {quorumText(from.length, needed)}
        {conflicting.length > 0 && <b>{conflicting.length} conflicting</b>}
      </small>
    </>
  )
}
