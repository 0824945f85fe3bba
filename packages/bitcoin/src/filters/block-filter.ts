/** BIP 158's basic block filters, and BIP 157's chain of filter headers. */

import {
  type Block,
  hashOf,
  type Identifier,
  identifierAt,
  nullIdentifier,
  type SipKey,
} from '@quorate/bitcoin-rules'
import { op } from '@quorate/bitcoin-rules/script'
import { doubleSha256, toHex } from '@quorate/protocol-api'
import { type BlockEntry, effectsOf } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import { encodeSet, matchesAny } from './golomb-coded-set.ts'

/** The type of the basic filter, which is the only one. */
export const basicFilterType = 0

export interface BlockFilter {
  readonly bytes: Uint8Array
  readonly hash: Identifier
  /** Commits to this filter and to all before it. */
  readonly header: Identifier
}

/** A filter depends only on its block's branch, so neither a reorg nor a revert outdates one. */
const known = new WeakMap<BlockEntry, BlockFilter>()

/** Whether the block has been connected, so that the coins that it spends are known. */
export function hasFilter({ machine }: RegtestNode, entry: BlockEntry): boolean {
  const mark = machine.marks.get(entry.id)
  return machine.isActive(entry) || (entry.effects !== undefined && mark !== 'invalid')
}

/** The filter of a block that has one. It is computed on first use, with those before it. */
export function filterOf(node: RegtestNode, entry: BlockEntry): BlockFilter {
  const missing: BlockEntry[] = []
  for (let at: BlockEntry | undefined = entry; at && !known.has(at); at = at.parent)
    missing.push(at)
  for (const at of missing.reverse())
    known.set(at, buildFilter(at.id, filteredScripts(node, at), previousHeaderOf(node, at)))
  return known.get(entry) as BlockFilter
}

export function previousHeaderOf(node: RegtestNode, { parent }: BlockEntry): Identifier {
  return parent === undefined ? nullIdentifier : filterOf(node, parent).header
}

/** Whether the block's filter matches one of the scripts. This may be a false positive. */
export function filterMatches(
  node: RegtestNode,
  entry: BlockEntry,
  scripts: readonly Uint8Array[],
): boolean {
  return matchesAny(keyOf(entry.id), filterOf(node, entry).bytes, scripts)
}

export function filteredScripts({ machine }: RegtestNode, entry: BlockEntry): Uint8Array[] {
  const spent = entry.parent === undefined ? [] : effectsOf(machine, entry).inputCoins
  return scriptsOf(
    machine.bodyOf(entry) as Block,
    spent.map(({ lockingScript }) => lockingScript),
  )
}

/** The scripts that a block spends from, and those that it pays to except for data carriers. */
export function scriptsOf({ transactions }: Block, spent: readonly Uint8Array[]): Uint8Array[] {
  const created = transactions.flatMap(({ outputs }) =>
    outputs.map(({ lockingScript }) => lockingScript),
  )
  return [...created.filter((script) => script[0] !== op.RETURN), ...spent]
}

export function buildFilter(
  block: Identifier,
  scripts: readonly Uint8Array[],
  previousHeader: Identifier,
): BlockFilter {
  const distinct = new Map(scripts.map((script) => [toHex(script), script]))
  distinct.delete('')
  const bytes = encodeSet(keyOf(block), [...distinct.values()])
  const filterHash = doubleSha256(bytes)
  const header = doubleSha256(Buffer.concat([filterHash, hashOf(previousHeader)]))
  return { bytes, hash: identifierAt(filterHash, 0), header: identifierAt(header, 0) }
}

/** The first 16 bytes of the block's hash. */
function keyOf(block: Identifier): SipKey {
  const bytes = Buffer.from(hashOf(block))
  const word = (index: number) => bytes.readUInt32LE(4 * index)
  return [word(0), word(1), word(2), word(3)]
}
