import type { NodeId } from '@quorate/protocol-api'
import { useRef, useState } from 'preact/hooks'
import type { Tone } from '../../ui/period-tone.ts'
import { useSize } from '../../ui/use-size.ts'
import { type FamilyProps, isCorrectAt } from '../playback.ts'
import '../family.css'
import './slots.css'
import { percentText } from '@quorate/primitives/quantity'
import { EpochOverview, epochWidth } from './epoch-overview.tsx'
import { epochsAt } from './epochs-at.ts'
import { type BlockAt, headTonesAt, type SlotsAt, slotsAt } from './slots-at.ts'

const columnWidth = 70
const blockWidth = 52
const blockHeight = 28
const rowHeight = 72
const rulerHeight = 74

/** Fits a long name into a block. */
const squeezed = { textLength: blockWidth - 4, lengthAdjust: 'spacingAndGlyphs' }

const leftOf = (column: number) => 12 + column * columnWidth
const topOf = (row: number) => rulerHeight + row * rowHeight

/** The tree of blocks over a ruler of slots, with one node's fork-choice weights and checkpoints. */
export default function SlotsView({ playback }: FamilyProps) {
  const element = useRef<HTMLElement>(null)
  const { width } = useSize(element)
  const [chosen, choose] = useState<NodeId | undefined>(undefined)
  const [recording, micros] = [playback.recording.value, playback.cursorMicros.value]
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const viewer = chosen ?? nodes.find((node) => isCorrectAt(recording, node, micros)) ?? 0
  const at = slotsAt(recording, micros, viewer, Math.max(3, Math.floor((width - 12) / columnWidth)))
  const epochs = epochsAt(recording, micros, viewer, Math.max(3, Math.floor(width / epochWidth)))
  return (
    <section ref={element} class="family slot-tree" aria-labelledby="slots-title">
      <div class="heading">
        <h2 id="slots-title">Blocks by slot</h2>
        <label class="key">
          as seen by node{' '}
          <select value={viewer} onChange={(event) => choose(Number(event.currentTarget.value))}>
            {nodes.map((node) => (
              <option key={node}>{node}</option>
            ))}
          </select>
        </label>
      </div>
      {at ? (
        <Tree at={at} tones={headTonesAt(recording, micros)} width={width || 600} />
      ) : (
        <p class="key">Node {viewer} has not started.</p>
      )}
      {at && <Legend at={at} />}
      {epochs.length > 0 && <EpochOverview epochs={epochs} />}
    </section>
  )
}

function Tree({
  at,
  tones,
  width,
}: {
  readonly at: SlotsAt
  readonly tones: ReadonlyMap<string, Tone>
  readonly width: number
}) {
  const height = topOf(at.rows) - 6
  // Many forks on a narrow screen are drawn smaller, so that all their heads stay in view.
  const scale = Math.min(1, width / leftOf(at.slots.length))
  return (
    <svg
      height={height * scale}
      viewBox={`0 0 ${width / scale} ${height}`}
      role="img"
      aria-label={summaryOf(at)}
    >
      <Ruler at={at} height={height} />
      {at.blocks.map((block) => (
        <Link key={block.key} block={block} at={at} />
      ))}
      {at.blocks.map((block) => (
        <Block key={block.key} block={block} at={at} tone={tones.get(block.key)} />
      ))}
    </svg>
  )
}

/** The text alternative of the picture. */
function summaryOf({ blocks, position }: SlotsAt): string {
  const described = blocks.map(
    ({ slot, name, state }) => `slot ${slot}: ${name}, ${stateWords[state]}`,
  )
  const head = blocks.find(({ key }) => key === position.head)?.name
  return `It is slot ${position.slot}, and the head is ${head}. The blocks are ${described.join('; ')}.`
}

function Ruler({
  at: { slots, position },
  height,
}: {
  readonly at: SlotsAt
  readonly height: number
}) {
  const epochOf = (slot: number) => Math.floor(slot / position.slotsPerEpoch)
  return (
    <g class="slot-ruler">
      {slots.map((slot, column) => {
        const before = slots[column - 1]
        const x = leftOf(column)
        const edge = x - (columnWidth - blockWidth) / 2
        const isNewEpoch = before === undefined || epochOf(before) < epochOf(slot)
        return (
          <g key={slot} class={slot === position.slot ? 'is-now' : ''}>
            {isNewEpoch && before !== undefined && (
              <path class="epoch" d={`M${edge} 2V${height}`} />
            )}
            {isNewEpoch &&
              (before !== undefined || epochOf(slots[1] ?? slot) === epochOf(slot)) && (
                <text class="start" x={x} y={13}>
                  epoch {epochOf(slot)}
                </text>
              )}
            <text x={x + blockWidth / 2} y={34}>
              {slot === position.slot || column === 0 ? `slot ${slot}` : slot}
            </text>
            <path d={`M${x} 41h${blockWidth}`} />
            {before !== undefined && before < slot - 1 && (
              <text x={edge} y={44}>
                ⋯
              </text>
            )}
          </g>
        )
      })}
    </g>
  )
}

function Link({ block, at }: { readonly block: BlockAt; readonly at: SlotsAt }) {
  if (block.parent === undefined) return null
  const parent = at.blocks.find(({ key }) => key === block.from)
  const [x, y] = [leftOf(block.column), topOf(block.row) + blockHeight / 2]
  const fromX = parent ? leftOf(parent.column) + blockWidth : x - 12
  const fromY = parent ? topOf(parent.row) + blockHeight / 2 : y
  const turn = Math.sign(y - fromY) * 4
  const path =
    fromY === y
      ? `M${fromX} ${y}H${x}`
      : `M${fromX} ${fromY}h2q4 0 4 ${turn}V${y - turn}q0 ${turn} 4 ${turn}H${x}`
  const folded = parent ? block.height - parent.height - 1 : 0
  return (
    <>
      <path class={`edge is-${block.state}`} d={path} />
      {folded > 0 && (
        <text class="fold" x={x - 9} y={y + blockHeight / 2 + 12}>
          +{folded}
        </text>
      )}
    </>
  )
}

const stateWords = {
  final: 'final',
  chain: 'on its chain',
  fork: 'on another branch',
  unseen: 'not adopted',
  hidden: 'kept secret',
}

interface BlockProps {
  readonly block: BlockAt
  readonly at: SlotsAt
  readonly tone: Tone | undefined
}

function Block({ block, at: { position }, tone }: BlockProps) {
  const { key, name, slot, proposer, state, weight, boost = 0, headOf } = block
  const isCheckpoint = position.justified !== undefined && key === position.finalised.id
  const mark = isCheckpoint
    ? 'finalised'
    : key === position.justified?.id
      ? 'justified'
      : key === position.head
        ? 'head'
        : ''
  const votes =
    weight === undefined
      ? ''
      : percentText(weight, { maxDecimals: 0 }) + (boost > 0 ? `+${Math.round(100 * boost)}` : '')
  const label = [
    `slot ${slot}: block ${name}`,
    proposer === undefined ? 'genesis' : `by node ${proposer}`,
    stateWords[state],
    mark,
    votes && `weight ${votes}`,
  ]
  const bar = (share: number) => Math.min(1, share) * blockWidth
  return (
    <g
      class={`slot-block is-${state} is-${mark || 'plain'} ${headOf.length > 0 ? `tip ${tone}` : ''}`}
      transform={`translate(${leftOf(block.column)} ${topOf(block.row)})`}
    >
      <title>{label.filter(Boolean).join(', ')}</title>
      <text class="checkpoint" x={blockWidth / 2} y={-7}>
        {mark}
      </text>
      <rect class="box" width={blockWidth} height={blockHeight} rx={3} />
      <text class="hash" x={blockWidth / 2} y={18} {...(name.length > 4 && squeezed)}>
        {name} <tspan>{proposer}</tspan>
      </text>
      {weight !== undefined && (
        <g transform={`translate(0 ${blockHeight + 4})`}>
          <rect class="all-stake" width={blockWidth} height={5} />
          <rect class="weight" width={bar(weight)} height={5} />
          {boost > 0 && <path class="boost" d={`M${bar(weight)} 2.5h${Math.max(3, bar(boost))}`} />}
          <text x={blockWidth / 2} y={18}>
            {votes}
          </text>
        </g>
      )}
    </g>
  )
}

function Legend({ at: { blocks, position } }: { readonly at: SlotsAt }) {
  const hasWeights = blocks.some(({ weight }) => weight !== undefined)
  const { finalised, justified } = position
  const finalText =
    finalised.slot === 0
      ? 'Only the genesis block is final'
      : `The chain is final up to slot ${finalised.slot}`
  return (
    <p class="key">
      Each block shows its hash and its proposer; a coloured one is some node’s head. A number with
      + counts blocks that are not shown. {finalText}
      {justified && justified.slot > finalised.slot
        ? `, and slot ${justified.slot} is justified.`
        : '.'}{' '}
      {hasWeights
        ? 'A bar is the stake whose latest vote is for that block or a descendant, plus the proposer boost, which is hatched. At a fork, the heavier branch wins.'
        : 'Slots without a block are left out. At a fork, the longer branch wins.'}
    </p>
  )
}
