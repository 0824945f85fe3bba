import { useComputed, useSignal } from '@preact/signals'
import { pluralize } from '@quorate/primitives/quantity'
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
  const key = useSignal<string | undefined>(undefined)
  const chosen = at.blocks.find((block) => keyOf(block) === key.value)
  const paid = chosen ?? defaultPayment(at)
  const detailed = chosen ?? at.tip
  const choose = (block: BlockAt) => {
    key.value = keyOf(block)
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
  readonly paid: BlockAt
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
  const confirmed = paid.state === 'chain' ? at.tip.height : -1
  const style = { width: `${width / scale}px`, height: `${height}px`, scale: `${scale}` }
  return (
    <>
      <div class="tree-frame" style={{ height: `${height * scale}px` }}>
        <div class="tree" style={{ ...style, '--block-width': `${blockWidth}px` }}>
          <Heights layout={layout} geometry={geometry} from={paid.height} to={confirmed} />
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
              isPaid={block.index === paid.index}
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
 * The block of the chain at the height at which an attacker's branch starts, because its payment is there; otherwise a
 * few blocks below the tip.
 */
function defaultPayment({ blocks, tip }: ChainAt): BlockAt {
  const hidden = blocks.filter(({ state }) => state === 'hidden').map(({ height }) => height)
  const height = Math.max(1, hidden.length > 0 ? Math.min(...hidden) : tip.height - 2)
  return blocks.find((block) => block.state === 'chain' && block.height === height) ?? tip
}

function Link({ placed, geometry }: { readonly placed: PlacedBlock; readonly geometry: Geometry }) {
  const { block, row, from, foldedAfter } = placed
  if (block.height === 0) return null
  const [toX, toY] = [geometry.left(block.height), rowMiddle(row, geometry)]
  const x = from ? geometry.left(from.block.height) + geometry.blockWidth : toX - gapWidth + 4
  const y = rowMiddle(from?.row ?? row, geometry)
  const path = y === toY ? `M${x} ${y}H${toX}` : `M${x} ${y}h3q4 0 4 4V${toY - 4}q0 4 4 4H${toX}`
  const onward = foldedAfter.length > 0 ? `m${geometry.blockWidth} 0h${gapWidth}` : ''
  return <path class={block.state} d={path + onward} />
}

/** The blocks that are not drawn: on each link that skips some, and after the last block that is drawn of a stale branch. */
function Folds({
  layout,
  geometry,
  submitted,
}: PartProps & { readonly submitted: ReadonlyMap<BlockAt, number> }) {
  const half = (gapWidth + foldWidth) / 2
  const folds = layout.blocks.flatMap(({ block, row, from, folded, foldedAfter }) => {
    const left = geometry.left(block.height)
    // A window of the recording may lack the oldest blocks of a fold.
    const count = from ? block.height - from.block.height - 1 : folded.length
    return [
      { row, left: left - half + 3, count, blocks: folded },
      {
        row,
        left: left + geometry.blockWidth + half,
        count: foldedAfter.length,
        blocks: foldedAfter,
      },
    ]
  })
  return (
    <>
      {folds.map(({ row, left, count, blocks }) => {
        if (count === 0) return null
        const transactions = blocks.reduce((sum, one) => sum + (submitted.get(one) ?? 0), 0)
        const contents = transactions > 0 ? `, with ${transactions} of your transactions` : ''
        const text = `${pluralize(count, 'block')} not shown${contents}`
        return (
          <small
            key={`${row} ${left}`}
            class="fold"
            style={{ left: `${left}px`, top: `${rowMiddle(row, geometry)}px` }}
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
  const { miner, name, state, tipOf } = block
  return (
    <button
      type="button"
      class={`block ${state} ${tipOf.length > 0 ? `${block.tone} tip` : ''}`}
      style={style}
      title={blockText(block)}
      aria-pressed={isPaid}
      aria-current={isDetailed || undefined}
      onClick={onChoose}
    >
      {name} <b>{miner}</b>
      <BlockFacts block={block} />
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
