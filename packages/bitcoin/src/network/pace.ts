import { type ChainParameters, workOf } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { Pace } from './network-status.ts'

const maxRecentBlocks = 24
/** A mean of fewer block intervals than this is mostly chance. */
const minRecentIntervals = 5
/** Blocks are called slow only if chance would explain them less often than this. It is low, because the node looks all the time. */
const significance = 0.000_01

export interface PaceInput {
  readonly chain: Pick<ChainParameters, 'retargetInterval' | 'targetSpacingSeconds'>
  readonly tip: BlockEntry
  readonly nextBits: number
  readonly nowSeconds: number
  /** Since when the node has been running. Earlier time may have been a pause of the whole network. */
  readonly sinceSeconds: number
  /** The height of its tip at that time. A network's first blocks are mined at once, with timestamps in the future. */
  readonly sinceHeight: number
}

/** The time from a recent block until now, and the blocks that it has brought. */
interface Span {
  readonly seconds: number
  readonly blocks: number
}

/** Measures the pace of the chain, and whether it is slower than the difficulty intends. */
export function paceOf(input: PaceInput): { readonly pace: Pace; readonly isSlow: boolean } {
  const { retargetInterval, targetSpacingSeconds } = input.chain
  const spans = recentSpans(input)
  const chanceOf = ({ seconds, blocks }: Span) =>
    poissonAtMost(blocks, seconds / targetSpacingSeconds)
  const [slowest] = spans
    .filter((span) => chanceOf(span) < significance)
    .sort((one, other) => chanceOf(one) - chanceOf(other))
  const { seconds, blocks } = slowest ?? (spans.at(-1) as Span)
  const isMeasured = Math.max(blocks, seconds / targetSpacingSeconds) >= minRecentIntervals
  const recentSpacingSeconds = isMeasured ? seconds / Math.max(1, blocks) : undefined
  const blocksUntilRetarget = retargetInterval - (input.tip.height % retargetInterval)
  const pace = {
    targetSpacingSeconds,
    recentSpacingSeconds,
    hashesPerBlock: Number(workOf(input.nextBits)),
    retargetHeight: input.tip.height + blocksUntilRetarget,
    blocksUntilRetarget,
    secondsUntilRetarget: Math.round(
      blocksUntilRetarget * (recentSpacingSeconds ?? targetSpacingSeconds),
    ),
  }
  return { pace, isSlow: slowest !== undefined }
}

/** The shortest first. They cover only blocks of the present difficulty. */
function recentSpans(input: PaceInput): Span[] {
  const { tip, nextBits, nowSeconds, sinceSeconds, sinceHeight } = input
  let spans: Span[] = []
  let time = sinceSeconds
  for (let blocks = Math.min(tip.height, maxRecentBlocks); blocks >= 0; blocks -= 1) {
    const { header, height } = tip.ancestor(tip.height - blocks)
    // One miner's slow clock must not make its block look older than the blocks before it.
    time = Math.max(time, header.time)
    if (time === sinceSeconds || height <= sinceHeight || header.bits !== nextBits) spans = []
    spans.unshift({ seconds: Math.max(0, nowSeconds - time), blocks })
  }
  return spans
}

/** The probability of at most `count` events, if `mean` are expected. */
function poissonAtMost(count: number, mean: number): number {
  let term = Math.exp(-mean)
  let sum = term
  for (let k = 1; k <= count; k += 1) {
    term *= mean / k
    sum += term
  }
  return sum
}
