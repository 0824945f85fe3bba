/**
 * Header validation. A node accepts headers before their blocks, because headers are small and suffice
 * to compare branches. A header is accepted if its parent is known and it obeys every header rule.
 */

import { checkTargetRange, meetsTarget } from '@quorate/bitcoin-rules/difficulty'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { LinkedHistory } from '@quorate/bitcoin-rules/header-history'
import {
  checkFuture,
  checkMedianTime,
  checkTimewarp,
  checkVersion,
} from '@quorate/bitcoin-rules/header-rules'
import { checkDifficulty } from '@quorate/bitcoin-rules/retarget'
import { type RuleViolation, violation } from '@quorate/bitcoin-rules/rule-violation'
import type { BlockEntry } from './block-index.ts'
import type { Nakamoto } from './nakamoto.ts'

/**
 * Adds a valid header to the tree, if its parent is there.
 * @returns the header's entry, or the violated rule
 */
export function acceptHeader(node: Nakamoto, header: BlockHeader): BlockEntry | RuleViolation {
  const known = node.entryOf(header.id)
  if (known !== undefined) return known
  const parent = node.entryOf(header.previous)
  if (parent === undefined) return unknownParent(header)
  const broken = checkMarks(node, header) ?? checkHeader(node, header, parent)
  if (broken !== undefined) return broken
  const entry = node.index.add(header, parent)
  node.headers.set(entry.id, header)
  const best = node.bestHeader === parent.id ? parent : node.entry(node.bestHeader)
  if (node.isBetter(entry, best)) node.bestHeader = entry.id
  return entry
}

export function unknownParent({ id }: BlockHeader): RuleViolation {
  return violation('previous-block', `the parent of block ${id} is not known`)
}

/** Rejects a header that is marked invalid, or whose parent is. */
export function checkMarks(node: Nakamoto, header: BlockHeader): RuleViolation | undefined {
  if (node.marks.size === 0) return undefined
  if (!node.marks.has(header.id) && !node.marks.has(header.previous)) return undefined
  return violation('previous-block', `block ${header.id} is invalid, or built on an invalid block`)
}

/** The first rule that a header violates, by itself or in the context of its ancestors. */
export function checkHeader(
  node: Nakamoto,
  header: BlockHeader,
  parent: BlockEntry,
): RuleViolation | undefined {
  const { chain } = node
  const { bits, time, version } = header
  const height = parent.height + 1
  return (
    (bits === parent.header.bits ? undefined : checkTargetRange(bits, chain.limit)) ??
    checkWork(node, header) ??
    checkDifficulty(bits, node.requiredBits(parent, time), height) ??
    checkMedianTime(time, node.medianTime(parent), height) ??
    (chain.timewarpGraceSeconds === undefined
      ? undefined
      : checkTimewarp(time, new LinkedHistory(parent), height, chain)) ??
    checkFuture(time, height, chain, node.nowSeconds()) ??
    checkVersion(version, height, chain)
  )
}

/** Checks the proof of work: by the hash, or by asking the host where mining is simulated. */
export function checkWork(node: Nakamoto, { id, bits }: BlockHeader): RuleViolation | undefined {
  const isHashed = node.chain.proofOfWork === 'hash'
  if (isHashed ? meetsTarget(id, bits) : node.host.verifyWork(id, bits)) return undefined
  return violation('proof-of-work', `no work was done for block ${id}`)
}
