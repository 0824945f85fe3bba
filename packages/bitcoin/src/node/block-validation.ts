/** Validates the blocks and headers that clients submit, and says which rule they violate. */

import {
  Block,
  type BlockHeader,
  checkBlock,
  checkHeaderInContext,
  hasWitnessCommitment,
  LinkedHistory,
  type RuleViolation,
  Transaction,
  violation,
} from '@quorate/bitcoin-rules'
import { acceptBlock, BlockEntry, checkCoins, type Nakamoto } from '@quorate/protocols/nakamoto'

/** @returns the header's entry, or the violated rule */
export function submitHeader(node: Nakamoto, header: BlockHeader): BlockEntry | RuleViolation {
  if (node.marks.has(header.id))
    return violation('previous-block', `block ${header.id} is invalid`, 'duplicate-invalid')
  if (node.marks.has(header.previous))
    return violation('previous-block', `block ${header.id} follows an invalid block`, 'bad-prevblk')
  const { end, broken } = node.acceptHeaders([header])
  return broken ?? (end as BlockEntry)
}

/**
 * Stores a block, and connects it if it makes the best chain.
 * @returns the violated rule. The coins of a block that is not connected have not been checked.
 */
export function submitBlock(node: Nakamoto, block: Block): RuleViolation | undefined {
  const entry = submitHeader(node, block.header)
  if (!(entry instanceof BlockEntry)) return entry
  const badBody = acceptBlock(node, entry, block)
  if (badBody !== undefined || !node.marks.has(entry.id)) return badBody
  // A branch is connected only when it becomes the best, so an earlier block may have failed.
  let failed = entry
  while (failed.parent !== undefined && node.marks.has(failed.parent.id)) failed = failed.parent
  return failed.violation
}

/**
 * Checks a block on top of the tip against every rule but the proof of work, and stores nothing
 * (TestBlockValidity in Bitcoin Core).
 */
export function testBlockValidity(node: Nakamoto, block: Block): RuleViolation | undefined {
  const { tip, chain } = node
  const { header } = block
  if (header.previous !== tip.id) {
    const message = `block ${block.id} does not follow the tip`
    return violation('previous-block', message, 'inconclusive-not-best-prevblk')
  }
  const entry = new BlockEntry(header, tip)
  const verdict =
    checkBlock(block, chain) ??
    checkHeaderInContext(header, new LinkedHistory(tip), entry.height, chain, node.nowSeconds()) ??
    node.checkBody(entry, block) ??
    checkCoins(node, entry, block)
  return verdict.kind === 'violation' ? verdict : undefined
}

/**
 * Adds the witness reserved value, 32 zero bytes, to a coinbase that has a witness commitment and no
 * witness. Some miners leave that to the node. The block's hash stays the same.
 */
export function withWitnessReservedValue(node: Nakamoto, block: Block): Block {
  const parent = node.entryOf(block.header.previous)
  const [coinbase] = block.transactions
  if (parent === undefined || parent.height + 1 < node.chain.activation.segwit) return block
  if (!coinbase?.isCoinbase || coinbase.hasWitness || !hasWitnessCommitment(block)) return block
  const inputs = coinbase.inputs.map((input) => ({ ...input, witness: [new Uint8Array(32)] }))
  const completed = new Transaction({ ...coinbase, inputs })
  return new Block(block.header, block.transactions.with(0, completed))
}
