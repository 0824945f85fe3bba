import { useComputed, useSignal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { FamilyProps } from '../playback.ts'
import '../family.css'
import './chain.css'
import { BlockDetails, BlockFacts, blockText } from './block-details.tsx'
import { type BlockAt, type ChainAt, chainAt } from './chain-at.ts'
import { Reversal } from './reversal.tsx'
import { StateTable } from './state-table.tsx'

const columnWidth = 74
const plainRowHeight = 66
/** It has room for three lines under a block. */
const rowHeightWithFields = 96
const blockWidth = 56

interface Layout {
  readonly left: (height: number) => number
  readonly rowHeight: number
}

/** The tree of blocks, with its forks, stale blocks and private branches, and the risk that a payment is reversed. */
export default function BlockTree({ playback }: FamilyProps) {
  const width = useSignal(600)
  const element = useRef<HTMLElement>(null)
  useLayoutEffect(() => {
    const { current } = element
    if (!current) return undefined
    const observer = new ResizeObserver(() => {
      width.value = current.clientWidth
    })
    observer.observe(current)
    return () => observer.disconnect()
  }, [width])
  const columns = Math.max(3, Math.floor((width.value - 30) / columnWidth))
  const chain = useComputed(() =>
    chainAt(
      playback.recording.value,
      playback.cursorMicros.value,
      Math.max(3, Math.floor((width.value - 30) / columnWidth)),
    ),
  )
  /** The height of the block whose reversal risk is shown. */
  const payment = useSignal<number | undefined>(undefined)
  /** The block whose difficulty, timestamp and uncles are shown in full. */
  const chosen = useSignal<string | undefined>(undefined)
  const at = chain.value
  if (!at) return <p class="key">There is no block yet.</p>
  const highest = Math.max(...at.blocks.map(({ height }) => height))
  const left = (height: number) => 18 + (height - highest + columns - 1) * columnWidth
  const paid =
    payment.value !== undefined && payment.value <= at.tip.height
      ? payment.value
      : defaultPayment(at)
  const hasFields = at.tip.shownFields !== undefined
  const layout = { left, rowHeight: hasFields ? rowHeightWithFields : plainRowHeight }
  const detailed = at.blocks.find((block) => keyOf(block) === chosen.value) ?? at.tip
  const choose = (block: BlockAt) => {
    chosen.value = keyOf(block)
    if (block.state === 'chain') payment.value = block.height
  }
  return (
    <section ref={element} class="family chain" aria-labelledby="chain-title">
      <div class="heading">
        <h2 id="chain-title">Block tree</h2>
        <p class="key">each block: its hash, its miner</p>
      </div>
      <div class="tree" style={{ height: `${48 + at.rows * layout.rowHeight}px` }}>
        <Heights at={at} from={highest - columns + 1} to={highest} paid={paid} left={left} />
        <svg aria-hidden="true">
          {at.blocks.map((block) => (
            <Link key={block.index} block={block} at={at} layout={layout} />
          ))}
        </svg>
        {at.blocks.map((block) => (
          <Block
            key={block.index}
            block={block}
            layout={layout}
            isPaid={block.state === 'chain' && block.height === paid}
            isDetailed={hasFields && block.index === detailed.index}
            onChoose={() => choose(block)}
          />
        ))}
        <Notes at={at} layout={layout} />
      </div>
      <BlockDetails block={detailed} />
      <StateTable heads={at.heads} chosen={detailed} />
      <Reversal playback={playback} at={at} paid={paid} />
    </section>
  )
}

/** A block's index differs between the windows of a recording, but its height and name do not. */
function keyOf({ height, name }: Pick<BlockAt, 'height' | 'name'>): string {
  return `${height} ${name}`
}

/** The heights above the tree. Those that confirm the payment are underlined. */
function Heights({
  at,
  from,
  to,
  paid,
  left,
}: {
  readonly at: ChainAt
  readonly from: number
  readonly to: number
  readonly paid: number
  readonly left: Layout['left']
}) {
  return (
    <ol aria-hidden="true">
      {Array.from({ length: to - from + 1 }, (_, column) => from + column)
        .filter((height) => height >= 0)
        .map((height) => (
          <li
            key={height}
            class={height >= paid && height <= at.tip.height ? 'deep' : ''}
            style={{ left: `${left(height)}px` }}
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

function Link({
  block,
  at,
  layout,
}: {
  readonly block: BlockAt
  readonly at: ChainAt
  readonly layout: Layout
}) {
  if (block.parent === undefined) return null
  const parent = at.blocks.find(({ index }) => index === block.parent)
  const to = { x: layout.left(block.height), y: rowMiddle(block.row, layout) }
  const from = {
    x: to.x - columnWidth + blockWidth,
    y: rowMiddle(parent?.row ?? block.row, layout),
  }
  const half = (to.x - from.x) / 2
  const path =
    from.y === to.y
      ? `M${from.x} ${from.y}H${to.x}`
      : `M${from.x} ${from.y}h${half - 4}q4 0 4 4V${to.y - 4}q0 4 4 4h${half - 4}`
  return <path class={block.state} d={path} />
}

function rowMiddle(row: number, { rowHeight }: Layout): number {
  return 54 + row * rowHeight
}

function Block({
  block,
  layout,
  isPaid,
  isDetailed,
  onChoose,
}: {
  readonly block: BlockAt
  readonly layout: Layout
  readonly isPaid: boolean
  readonly isDetailed: boolean
  readonly onChoose: () => void
}) {
  const { shownFields, height, miner, name, row, state, tipOf } = block
  const tone = tipOf.length > 0 ? block.tone : ''
  const text = blockText(block)
  const style = { left: `${layout.left(height)}px`, top: `${rowMiddle(row, layout) - 16}px` }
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

/** The label at the tip of each branch. */
function Notes({ at, layout }: { readonly at: ChainAt; readonly layout: Layout }) {
  // The space under a block with fields is taken, so its label is above it.
  const offset = at.tip.shownFields ? -35 : 17
  const ends = at.blocks.filter(
    (block) => block.state !== 'chain' && !at.blocks.some(({ parent }) => parent === block.index),
  )
  return (
    <>
      {ends.map((block) => (
        <small
          key={block.index}
          class={`note ${block.state === 'hidden' ? 'fault' : ''}`}
          style={{
            left: `${layout.left(block.height)}px`,
            top: `${rowMiddle(block.row, layout) + offset}px`,
          }}
        >
          {noteOn(block)}
        </small>
      ))}
    </>
  )
}
