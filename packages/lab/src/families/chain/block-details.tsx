import { durationText } from '@quorate/primitives/quantity'
import type { BlockContents } from '@quorate/protocol-api/contract/presentation'
import { seconds } from '../../ui/time-text.ts'
import type { BlockAt } from './chain-at.ts'

// What a block of a user's chain declares: its difficulty, its timestamp, its uncles and its transactions.

const words = {
  chain: 'in the chain',
  fork: 'on a fork',
  hidden: 'hidden',
  stale: 'stale',
}

/** The name of a block for a screen reader. */
export function blockText({ height, miner, name, state }: BlockAt): string {
  return `block ${height}, ${name}${miner === undefined ? '' : `, found by ${miner}`}, ${words[state]}`
}

/** Clocks and the time to sign a block account for a smaller difference. */
const minShownOffsetMs = 500

/** How far the timestamp is ahead of the time at which the block was found; 0 if it is about right. */
function offsetMsOf({ shownFields, foundMicros, height }: BlockAt): number {
  const offsetMs = shownFields && height > 0 ? shownFields.timeMs - foundMicros / 1_000 : 0
  return Math.abs(offsetMs) < minShownOffsetMs ? 0 : offsetMs
}

function difficultyText(difficulty: number, digits: number): string {
  const isPlain = difficulty >= 0.001 && difficulty < 1e6
  return isPlain ? String(Number(difficulty.toPrecision(digits))) : difficulty.toExponential(1)
}

/** The lines under a block in the tree. */
export function BlockFacts({ block }: { readonly block: BlockAt }) {
  if (!block.shownFields) return null
  const { difficulty, uncles, contents } = block.shownFields
  const offsetMs = offsetMsOf(block)
  return (
    <span class="facts" aria-hidden="true">
      <span>d {difficultyText(difficulty, 3)}</span>
      {contents && contents.transactionCount > 0 && <span>{contents.transactionCount} tx</span>}
      {offsetMs !== 0 && (
        <span class="fault">
          {offsetMs > 0 ? '+' : '−'}
          {durationText(Math.abs(offsetMs), { maxDecimals: 0 })}
        </span>
      )}
      {uncles.length > 0 && (
        <span>
          {uncles.length} {uncles.length === 1 ? 'uncle' : 'uncles'}
        </span>
      )}
    </span>
  )
}

/** Explains the lines under a block. */
export function FactsKey({ block: { shownFields } }: { readonly block: BlockAt }) {
  if (!shownFields) return null
  return (
    <p class="key facts-key">
      Under each block: its difficulty d, {shownFields.contents && 'its transactions (tx), '}the
      error of its timestamp, and its uncles.
    </p>
  )
}

/** Everything that the chosen block declares. */
export function BlockDetails({ block }: { readonly block: BlockAt }) {
  if (!block.shownFields) return null
  const { difficulty, timeMs, uncles, contents } = block.shownFields
  const offsetMs = offsetMsOf(block)
  const offset = `${durationText(Math.abs(offsetMs), { maxDecimals: 0 })} ${offsetMs > 0 ? 'after' : 'before'} it was found`
  const cited = uncles.map(({ name, height }) => `${name} at height ${height}`)
  return (
    <section class="block-details" aria-labelledby="block-details-title">
      <h3 id="block-details-title">{blockText(block).replace('block', 'Block')}</h3>
      <dl>
        <dt>difficulty</dt>
        <dd>{difficultyText(difficulty, 6)}</dd>
        <dt>timestamp</dt>
        <dd>
          {timeMs < 0 && '−'}
          {seconds(1_000 * Math.abs(timeMs), 1)}
          {offsetMs !== 0 && <span class="fault">, {offset}</span>}
        </dd>
        <dt>uncles</dt>
        <dd>{cited.join(', ') || 'none'}</dd>
        {contents && <Transactions contents={contents} />}
      </dl>
    </section>
  )
}

function Transactions({ contents }: { readonly contents: BlockContents }) {
  const { transactions, transactionCount } = contents
  const more = transactionCount - transactions.length
  return (
    <>
      <dt>transactions</dt>
      <dd class="transactions">
        {[...transactions, ...(more > 0 ? [`and ${more} more`] : [])].join('\n') || 'none'}
      </dd>
    </>
  )
}
