/**
 * Header presync, after HeadersSyncState in Bitcoin Core. A branch that forks deep in the past has less
 * work than the active chain until its last headers, and a node cannot store that many headers on trust.
 * So it downloads them twice:
 *
 * 1. It validates the headers and sums their work, but keeps only a commitment at regular heights.
 * 2. Once the sum exceeds the work of its tip, it downloads the headers again and stores them. It requests
 *    blocks only up to the last commitment that has matched, so the peer cannot substitute a cheap branch.
 *
 * Core commits to one salted bit of every few hundred headers. Here a commitment is a whole block hash,
 * which covers every header below it and needs no secret.
 */

import { checkTargetRange, workOf } from '@quorate/bitcoin-rules/difficulty'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { checkHeaderInContext } from '@quorate/bitcoin-rules/header-rules'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { medianTimeSpan } from '@quorate/bitcoin-rules/median-time'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import type { NodeId } from '@quorate/protocol-api'
import type { BlockEntry } from './block-index.ts'
import { checkMarks, checkWork, unknownParent } from './header-tree.ts'
import type { Presync } from './nakamoto.state.ts'
import type { Nakamoto } from './nakamoto.ts'

/** A presync commits to the headers whose heights are multiples of this. */
export const commitmentPeriod = 2_000

/** The presync of the branch that ends in `end`, as if its headers had never been stored. */
export function presyncOf(node: Nakamoto, end: BlockEntry): Presync {
  const recent: BlockHeader[] = []
  for (
    let at: BlockEntry | undefined = end;
    at && recent.length < historyLength(node);
    at = at.parent
  ) {
    recent.push(at.header)
  }
  recent.reverse()
  const commitments: Identifier[] = []
  for (let height = 0; height <= end.height; height += commitmentPeriod) {
    commitments.push(end.ancestor(height).id)
  }
  return {
    last: end.id,
    height: end.height,
    chainWork: end.chainWork,
    times: recent.map(({ time }) => time),
    bits: recent.map(({ bits }) => bits),
    commitments,
  }
}

/** How many headers the rules for time and difficulty look back. */
function historyLength({ chain }: Nakamoto): number {
  return Math.max(chain.retargetInterval, medianTimeSpan)
}

/**
 * The first pass: adds a valid header to the sum.
 * @returns the violated rule, if any
 */
export function sumHeader(
  node: Nakamoto,
  presync: Presync,
  header: BlockHeader,
): RuleViolation | undefined {
  const { chain } = node
  const { times, bits } = presync
  const height = presync.height + 1
  const firstHeight = height - times.length
  const history = {
    firstHeight,
    timeAt: (at: number) => times[at - firstHeight] as number,
    bitsAt: (at: number) => bits[at - firstHeight] as number,
  }
  if (header.previous !== presync.last) return unknownParent(header)
  const broken =
    checkMarks(node, header) ??
    checkTargetRange(header.bits, chain.limit) ??
    checkWork(node, header) ??
    checkHeaderInContext(header, history, height, chain, node.nowSeconds())
  if (broken !== undefined) return broken
  presync.last = header.id
  presync.height = height
  presync.chainWork += workOf(header.bits)
  if (height % commitmentPeriod === 0) presync.commitments.push(header.id)
  times.push(header.time)
  bits.push(header.bits)
  if (times.length > historyLength(node)) {
    times.shift()
    bits.shift()
  }
  return undefined
}

/** Whether a presync is in its second pass. It returns to the first if the tip overtakes its sum. */
export function hasMoreWork(node: Nakamoto, presync: Presync): boolean {
  return presync.chainWork > node.tip.chainWork
}

/** A peer's presync, if it is in its second pass. */
export function secondPassOf(node: Nakamoto, peer: NodeId): Presync | undefined {
  const presync = node.presyncs.get(peer)
  return presync !== undefined && hasMoreWork(node, presync) ? presync : undefined
}

/**
 * The highest header up to `end` that the first pass has committed to.
 * @returns undefined if `end` cannot be on the branch that was summed
 */
export function lastCommitted(presync: Presync, end: BlockEntry): BlockEntry | undefined {
  if (end.height > presync.height) return undefined
  const index = Math.floor(end.height / commitmentPeriod)
  const entry = end.ancestor(index * commitmentPeriod)
  return entry.id === presync.commitments[index] ? entry : undefined
}
