import { useComputed, useSignal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { FamilyProps } from '../playback.ts'
import '../family.css'
import './chain.css'
import { type BlockAt, type ChainAt, chainAt } from './chain-at.ts'
import { Reversal } from './reversal.tsx'

const columnWidth = 74
const rowHeight = 66
const blockWidth = 56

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
  const at = chain.value
  if (!at) return <p class="key">There is no block yet.</p>
  const highest = Math.max(...at.blocks.map(({ height }) => height))
  const left = (height: number) => 18 + (height - highest + columns - 1) * columnWidth
  const paid =
    payment.value !== undefined && payment.value <= at.tip.height
      ? payment.value
      : defaultPayment(at)
  return (
    <section ref={element} class="family chain" aria-labelledby="chain-title">
      <div class="heading">
        <h2 id="chain-title">Block tree</h2>
        <p class="key">each block: its hash, its miner</p>
      </div>
      <div class="tree" style={{ height: `${48 + at.rows * rowHeight}px` }}>
        <ol aria-hidden="true">
          {Array.from({ length: columns }, (_, column) => highest - columns + 1 + column)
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
        <svg aria-hidden="true">
          {at.blocks.map((block) => (
            <Link key={block.index} block={block} at={at} left={left} />
          ))}
        </svg>
        {at.blocks.map((block) => (
          <Block
            key={block.index}
            block={block}
            left={left(block.height)}
            isPaid={block.state === 'chain' && block.height === paid}
            onChoose={() => {
              payment.value = block.height
            }}
          />
        ))}
        <Notes at={at} left={left} />
      </div>
      <Reversal playback={playback} at={at} paid={paid} />
    </section>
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
  left,
}: {
  readonly block: BlockAt
  readonly at: ChainAt
  readonly left: (height: number) => number
}) {
  if (block.parent === undefined) return null
  const parent = at.blocks.find(({ index }) => index === block.parent)
  const to = { x: left(block.height), y: rowMiddle(block.row) }
  const from = { x: to.x - columnWidth + blockWidth, y: rowMiddle(parent?.row ?? block.row) }
  const half = (to.x - from.x) / 2
  const path =
    from.y === to.y
      ? `M${from.x} ${from.y}H${to.x}`
      : `M${from.x} ${from.y}h${half - 4}q4 0 4 4V${to.y - 4}q0 4 4 4h${half - 4}`
  return <path class={block.state} d={path} />
}

function rowMiddle(row: number): number {
  return 54 + row * rowHeight
}

function Block({
  block,
  left,
  isPaid,
  onChoose,
}: {
  readonly block: BlockAt
  readonly left: number
  readonly isPaid: boolean
  readonly onChoose: () => void
}) {
  const { height, miner, name, row, state, tipOf } = block
  const tone = tipOf.length > 0 ? block.tone : ''
  const text = `block ${height}, ${name}${miner === undefined ? '' : `, found by ${miner}`}, ${words[state]}`
  const style = { left: `${left}px`, top: `${rowMiddle(row) - 16}px` }
  const shown = (
    <>
      {name} <b>{miner}</b>
    </>
  )
  const kind = `block ${state} ${tone} ${tipOf.length > 0 ? 'tip' : ''}`
  if (state !== 'chain') {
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
      aria-pressed={isPaid}
      onClick={onChoose}
    >
      {shown}
    </button>
  )
}

const words = {
  chain: 'in the chain',
  fork: 'on a fork',
  hidden: 'hidden',
  stale: 'stale',
}

function noteOn({ miner, state, tipOf }: BlockAt): string {
  if (state === 'hidden') return `hidden by ${miner}`
  return state === 'fork' ? `${tipOf.length} ${tipOf.length === 1 ? 'node' : 'nodes'}` : 'stale'
}

/** The label under the tip of each branch. */
function Notes({ at, left }: { readonly at: ChainAt; readonly left: (height: number) => number }) {
  const ends = at.blocks.filter(
    (block) => block.state !== 'chain' && !at.blocks.some(({ parent }) => parent === block.index),
  )
  return (
    <>
      {ends.map((block) => (
        <small
          key={block.index}
          class={`note ${block.state === 'hidden' ? 'fault' : ''}`}
          style={{ left: `${left(block.height)}px`, top: `${rowMiddle(block.row) + 17}px` }}
        >
          {noteOn(block)}
        </small>
      ))}
    </>
  )
}
