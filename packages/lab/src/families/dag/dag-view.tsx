import { useSignal } from '@preact/signals'
import type { NodeId } from '@quorate/protocol-api'
import { useRef } from 'preact/hooks'
import { useRoving } from '../../ui/use-roving.ts'
import { useSize } from '../../ui/use-size.ts'
import { itemsAt } from '../picture-at.ts'
import { type FamilyProps, isByzantineAt, latestAt } from '../playback.ts'
import '../family.css'
import './dag.css'
import { DagDrawing } from './dag-drawing.tsx'
import {
  type DagBlock,
  type DagSlot,
  evidenceFor,
  type Role,
  statusWords,
} from './slot-evidence.ts'

/** For the authors on the left, and for the overhang of the last label on the right. */
const marginWidth = 36
const minColumnWidth = 60
const maxColumnWidth = 84

/** One node's DAG, by author and round. Choosing a leader slot shows the blocks that decide it. */
export default function DagView({ playback }: FamilyProps) {
  const recording = playback.recording.value
  const micros = playback.cursorMicros.value
  const element = useRef<HTMLElement>(null)
  const { width } = useSize(element)
  const chosenNode = useSignal<NodeId | undefined>(undefined)
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const conditionOf = (node: NodeId) =>
    isByzantineAt(recording, node, micros)
      ? 'Byzantine'
      : (latestAt(recording.nodeStates[node] ?? [], micros)?.condition ?? 'up')
  const node =
    nodes[chosenNode.value ?? -1] ?? nodes.find((other) => conditionOf(other) === 'up') ?? 0
  const items = itemsAt(recording, 'dag', node, micros).sort(
    (left, right) => left.round - right.round,
  )
  const columns = Math.max(3, Math.floor((width - marginWidth) / minColumnWidth))
  const slots = items.filter((item) => item.kind === 'slot').slice(-columns)
  const firstRound = slots[0]?.round ?? 0
  const blocks = items
    .filter((item) => item.kind === 'block')
    .filter(({ round }) => round >= firstRound)
  return (
    <section ref={element} class="family dag" aria-labelledby="dag-title">
      <div class="heading">
        <h2 id="dag-title">Blocks by author and round</h2>
        <label class="key">
          as seen by{' '}
          <select
            value={node}
            onChange={(event) => {
              chosenNode.value = Number(event.currentTarget.value)
            }}
          >
            {nodes.map((other) => (
              <option key={other} value={other}>
                node {other}
                {conditionOf(other) !== 'up' && ` (${conditionOf(other)})`}
              </option>
            ))}
          </select>
        </label>
      </div>
      {slots.length === 0 ? (
        <p class="key">Node {node} has no blocks yet.</p>
      ) : (
        <Rounds slots={slots} blocks={blocks} conditions={nodes.map(conditionOf)} width={width} />
      )}
    </section>
  )
}

interface RoundsProps {
  readonly slots: readonly DagSlot[]
  readonly blocks: readonly DagBlock[]
  /** By node. */
  readonly conditions: readonly string[]
  readonly width: number
}

function Rounds({ slots, blocks, conditions, width }: RoundsProps) {
  const buttons = useRef<HTMLDivElement>(null)
  useRoving(buttons, 'button')
  const chosenRound = useSignal<number | undefined>(undefined)
  const first = slots[0] as DagSlot
  const slot =
    slots.find(({ round }) => round === chosenRound.value) ??
    slots.findLast(({ status }) => status !== 'undecided') ??
    first
  const evidence = evidenceFor(slot, slots, blocks)
  const grid = {
    firstRound: first.round,
    columnWidth: Math.min(maxColumnWidth, Math.floor((width - marginWidth) / slots.length)),
    rowHeight: Math.max(13, Math.min(58, Math.floor(266 / conditions.length))),
  }
  const style = { '--column': `${grid.columnWidth}px`, '--row': `${grid.rowHeight}px` }
  return (
    <>
      <div class="rounds" style={style}>
        <ol aria-hidden="true">
          {[...conditions.entries()].map(([node, condition]) => (
            <li key={node} class={condition === 'up' ? '' : 'fault'}>
              {node}
            </li>
          ))}
        </ol>
        <div class="columns" ref={buttons}>
          {slots.map((other) => (
            <SlotButton
              key={other.key}
              slot={other}
              chosen={slot}
              onChoose={() => {
                chosenRound.value = other.round === chosenRound.value ? undefined : other.round
              }}
            />
          ))}
          <DagDrawing grid={grid} blocks={blocks} slots={slots} evidence={evidence} />
        </div>
      </div>
      <p class="verdict-of-slot" aria-live={slot.round === chosenRound.value ? 'polite' : 'off'}>
        <b>
          The slot of round {slot.round} is {statusWords[slot.status]}.
        </b>{' '}
        {evidence.text}
      </p>
      <p class="key">
        Choose a round to see what decides it. Framed: the leader’s slot. Grey: output or dropped. A
        number counts a block’s requests, and a line is a reference.
      </p>
    </>
  )
}

/** The labels under the columns that decide a slot, by round. */
function labelsOf({ round, votes, certificates, anchor }: DagSlot): Map<number, [Role, string]> {
  const labels = new Map<number, [Role, string]>([[round, ['proposal', 'leader']]])
  labels.set(round + 1, votes.length > 0 ? ['vote', 'votes'] : ['non-vote', 'no votes'])
  if (certificates.length > 0) labels.set(round + 2, ['certificate', 'certificates'])
  if (anchor !== undefined) labels.set(anchor, ['anchor', 'anchor'])
  return labels
}

function SlotButton({
  slot: { round, leader, status },
  chosen,
  onChoose,
}: {
  readonly slot: DagSlot
  readonly chosen: DagSlot
  readonly onChoose: () => void
}) {
  const [role = '', label] = labelsOf(chosen).get(round) ?? []
  return (
    <button type="button" aria-pressed={round === chosen.round} onClick={onChoose}>
      <b>
        <span class="unseen">round </span>
        {round}
        <span class="unseen">, led by node {leader}: </span>
      </b>
      <small>{status}</small>
      <small class={`part ${role}`} aria-hidden="true">
        {label}
      </small>
    </button>
  )
}
