import { useComputed, useSignal } from '@preact/signals'
import { pluralize } from '@quorate/core/base/quantity'
import { useRef } from 'preact/hooks'
import { useSize } from '../../ui/use-size.ts'
import type { FamilyProps } from '../playback.ts'
import '../family.css'
import './chain.css'
import Submissions from '../submissions.tsx'
import { BlockDetails, BlockFacts, blockText, FactsKey } from './block-details.tsx'
import { type BlockAt, type ChainAt, chainAt } from './chain-at.ts'
import { Reversal } from './reversal.tsx'
import { StateTable } from './state-table.tsx'
import { submittedBlocksOf } from './submitted-blocks.ts'
import { type PlacedBlock, type TreeLayout, treeLayoutOf } from './tree-layout.ts'

const plainRowHeight = 66
/** It has room for three lines under a block. */
const rowHeightWithFields = 96
/** The room between two blocks, and before the first. */
const gapWidth = 16
const foldWidth = 24
const characterWidth = 6.6

interface Geometry {
  readonly left: (height: number) => number
  readonly rowHeight: number
  readonly blockWidth: number
}

/** The tree of blocks, with its forks, stale blocks and private branches, and the risk that a payment is reversed. */
export default function BlockTree({ playback }: FamilyProps) {
  const element = useRef<HTMLElement>(null)
  const { width } = useSize(element)
  const at = useComputed(() => chainAt(playback.recording.value, playback.cursorMicros.value)).value
  return (
    <section ref={element} class="family chain" aria-labelledby="chain-title">
      <div class="heading">
        <h2 id="chain-title">Block tree</h2>
        <p class="key">each block: its hash, its miner</p>
      </div>
      {at ? (
        <TreeAndDetails playback={playback} at={at} width={width || 600} />
      ) : (
        <p class="key">There is no block yet.</p>
      )}
    </section>
  )
}

interface TreeProps extends FamilyProps {
  readonly at: ChainAt
  readonly width: number
}

function TreeAndDetails(props: TreeProps) {
  const { playback, at } = props
  /** The height of the block whose reversal risk is shown. */
  const payment = useSignal<number | undefined>(undefined)
  /** The block whose difficulty, timestamp and uncles are shown in full. */
  const chosen = useSignal<string | undefined>(undefined)
  const paid =
    payment.value !== undefined && payment.value <= at.tip.height
      ? payment.value
      : defaultPayment(at)
  const detailed = at.blocks.find((block) => keyOf(block) === chosen.value) ?? at.tip
  const choose = (block: BlockAt) => {
    chosen.value = keyOf(block)
    if (block.state === 'chain') payment.value = block.height
  }
  return (
    <>
      <Tree {...props} paid={paid} detailed={detailed} onChoose={choose} />
      <FactsKey block={detailed} />
      <Submissions playback={playback} />
      <BlockDetails block={detailed} />
      <StateTable heads={at.heads} chosen={detailed} />
      <Reversal playback={playback} at={at} paid={paid} />
    </>
  )
}

function Tree({
  playback,
  at,
  width,
  paid,
  detailed,
  onChoose,
}: TreeProps & {
  readonly paid: number
  readonly detailed: BlockAt
  readonly onChoose: (block: BlockAt) => void
}) {
  const hasFields = at.tip.shownFields !== undefined
  const nameLength = Math.min(8, Math.max(4, at.tip.name.length))
  const blockWidth = Math.round(28 + nameLength * characterWidth)
  const sizes = { width, columnWidth: blockWidth + gapWidth, foldWidth }
  const submitted = submittedBlocksOf(playback.recording.value, at, playback.cursorMicros.value)
  const layout = treeLayoutOf(at, sizes, [...submitted.keys()])
  const geometry = {
    left: (height: number) => gapWidth + (layout.lefts.get(height) ?? 0),
    rowHeight: hasFields ? rowHeightWithFields : plainRowHeight,
    blockWidth,
  }
  // Many forks on a narrow screen are drawn smaller, so that all their heads stay in view.
  const scale = Math.min(1, width / layout.width)
  const height = 48 + layout.rows * geometry.rowHeight
  const style = { width: `${width / scale}px`, height: `${height}px`, scale: `${scale}` }
  return (
    <>
      <div class="tree-frame" style={{ height: `${height * scale}px` }}>
        <div class="tree" style={{ ...style, '--block-width': `${blockWidth}px` }}>
          <Heights layout={layout} geometry={geometry} from={paid} to={at.tip.height} />
          <svg aria-hidden="true">
            {layout.blocks.map((placed) => (
              <Link key={placed.block.index} placed={placed} geometry={geometry} />
            ))}
          </svg>
          {layout.blocks.map(({ block, row }) => (
            <Block
              key={block.index}
              block={block}
              style={{
                left: `${geometry.left(block.height)}px`,
                top: `${rowMiddle(row, geometry) - 16}px`,
              }}
              isPaid={block.state === 'chain' && block.height === paid}
              isDetailed={hasFields && block.index === detailed.index}
              onChoose={() => onChoose(block)}
            />
          ))}
          <Folds layout={layout} geometry={geometry} submitted={submitted} />
          <Notes at={at} layout={layout} geometry={geometry} />
        </div>
      </div>
      <OutOfView blocks={layout.outOfView} />
    </>
  )
}

function OutOfView({ blocks: { length } }: { readonly blocks: readonly BlockAt[] }) {
  if (length === 0) return null
  return (
    <p class="key out-of-view">
      Not shown: {pluralize(length, 'earlier block')} with your transactions.
    </p>
  )
}

interface PartProps {
  readonly layout: TreeLayout
  readonly geometry: Geometry
}

/** A block's index differs between the windows of a recording, but its height and name do not. */
function keyOf({ height, name }: Pick<BlockAt, 'height' | 'name'>): string {
  return `${height} ${name}`
}

/** The heights above the tree. Those from `from` to `to` confirm the payment, and are underlined. */
function Heights({
  layout,
  geometry,
  from,
  to,
}: PartProps & { readonly from: number; readonly to: number }) {
  return (
    <ol aria-hidden="true">
      {[...layout.lefts.keys()].map((height) => (
        <li
          key={height}
          class={from <= height && height <= to ? 'deep' : ''}
          style={{ left: `${geometry.left(height)}px` }}
        >
          {height}
        </li>
      ))}
    </ol>
  )
}

/**
 * The height at which an attacker's branch starts, because its payment is there; otherwise a few blocks
 * below the tip.
 */
function defaultPayment({ blocks, tip }: ChainAt): number {
  const hidden = blocks.filter(({ state }) => state === 'hidden').map(({ height }) => height)
  return Math.max(1, Math.min(tip.height, hidden.length > 0 ? Math.min(...hidden) : tip.height - 2))
}

function Link({ placed, geometry }: { readonly placed: PlacedBlock; readonly geometry: Geometry }) {
  const { block, row, from } = placed
  if (block.height === 0) return null
  const [toX, toY] = [geometry.left(block.height), rowMiddle(row, geometry)]
  const x = from ? geometry.left(from.block.height) + geometry.blockWidth : toX - gapWidth + 4
  const y = rowMiddle(from?.row ?? row, geometry)
  const path = y === toY ? `M${x} ${y}H${toX}` : `M${x} ${y}h3q4 0 4 4V${toY - 4}q0 4 4 4H${toX}`
  return <path class={block.state} d={path} />
}

/** On each link that skips blocks, their number, and the number of the reader's transactions in them. */
function Folds({
  layout,
  geometry,
  submitted,
}: PartProps & { readonly submitted: ReadonlyMap<BlockAt, number> }) {
  return (
    <>
      {layout.blocks.map(({ block, row, from, folded }) => {
        const count = from ? block.height - from.block.height - 1 : 0
        if (count === 0) return null
        const transactions = folded.reduce((sum, one) => sum + (submitted.get(one) ?? 0), 0)
        const contents = transactions > 0 ? `, with ${transactions} of your transactions` : ''
        const text = `${pluralize(count, 'block')} not shown${contents}`
        const left = geometry.left(block.height) - (gapWidth + foldWidth) / 2 + 3
        const style = { left: `${left}px`, top: `${rowMiddle(row, geometry)}px` }
        return (
          <small
            key={block.index}
            class="fold"
            style={style}
            role="img"
            aria-label={text}
            title={text}
          >
            +{count}
            {transactions > 0 && <span class="fold-contents">{transactions} tx</span>}
          </small>
        )
      })}
    </>
  )
}

function rowMiddle(row: number, { rowHeight }: Geometry): number {
  return 54 + row * rowHeight
}

function Block({
  block,
  style,
  isPaid,
  isDetailed,
  onChoose,
}: {
  readonly block: BlockAt
  readonly style: { readonly left: string; readonly top: string }
  readonly isPaid: boolean
  readonly isDetailed: boolean
  readonly onChoose: () => void
}) {
  const { shownFields, miner, name, state, tipOf } = block
  const tone = tipOf.length > 0 ? block.tone : ''
  const text = blockText(block)
  const shown = (
    <>
      {name} <b>{miner}</b>
      <BlockFacts block={block} />
    </>
  )
  const kind = `block ${state} ${tone} ${tipOf.length > 0 ? 'tip' : ''}`
  if (state !== 'chain' && !shownFields) {
    return (
      <span class={kind} style={style} role="img" aria-label={text}>
        {shown}
      </span>
    )
  }
  return (
    <button
      type="button"
      class={kind}
      style={style}
      title={text}
      aria-pressed={state === 'chain' ? isPaid : undefined}
      aria-current={isDetailed || undefined}
      onClick={onChoose}
    >
      {shown}
    </button>
  )
}

function noteOn({ miner, state, tipOf }: BlockAt): string {
  if (state === 'hidden') return `hidden by ${miner}`
  return state === 'fork' ? `${tipOf.length} ${tipOf.length === 1 ? 'node' : 'nodes'}` : 'stale'
}

/** The label at the last block that is drawn of each branch. */
function Notes({ at, layout, geometry }: PartProps & { readonly at: ChainAt }) {
  // The space under a block with fields is taken, so its label is above it.
  const offset = at.tip.shownFields ? -35 : 17
  const parents = new Set(layout.blocks.map(({ from }) => from?.block.index))
  const ends = layout.blocks.filter(
    ({ block }) => block.state !== 'chain' && !parents.has(block.index),
  )
  return (
    <>
      {ends.map(({ block, row }) => (
        <small
          key={block.index}
          class={`note ${block.state === 'hidden' ? 'fault' : ''}`}
          style={{
            left: `${geometry.left(block.height)}px`,
            top: `${rowMiddle(row, geometry) + offset}px`,
          }}
        >
          {noteOn(block)}
        </small>
      ))}
    </>
  )
}
