import type { AnyNode, Awaited, Protocol } from '@quorate/protocol-api'
import { blockText } from './block-text.ts'
import { blockNamedBy, type ReportedChain } from './reported-chain.ts'

/** A node's reply to a transaction. */
export interface Receipt {
  readonly transaction: Uint8Array
  readonly awaits: Awaited
  readonly result: Uint8Array
  /** The node and its chain after the step that has released the reply. */
  readonly node: AnyNode | undefined
  readonly chain: ReportedChain
}

/**
 * What an engine has seen of the run. The simulator sees all nodes, and the model checker only the one that replies. If
 * an engine does not know, it says false, which can hide a flaw but cannot make one.
 */
export interface ReceiptEvidence {
  /** Whether an earlier receipt has named a block. */
  readonly hasNamedBlock: boolean
  /** Whether a node has output `finalised`. */
  readonly hasFinalised: boolean
  isOtherNodesBlock(id: string): boolean
  /** Whether the block was on a chain before the transaction was first submitted. */
  isOlder(id: string): boolean
}

/**
 * The definition of `receipts are valid`. The named block has the transaction, and is on the node's chain or has been: a
 * reply can wait for the disk, and a reorg can undo its block meanwhile. If the client awaits that, the block is final.
 * @returns whether the receipt names a block, and the rest of a sentence about the node if the receipt is false
 */
export function judgeReceipt(
  protocol: Protocol,
  { transaction, awaits, result, node, chain }: Receipt,
  evidence: ReceiptEvidence,
): { readonly namesBlock: boolean; readonly flaw: string | undefined } {
  // With proof of work, a chain may go by depth alone and never output `finalised`.
  const isFinal =
    awaits === 'final' && (protocol.family !== 'proof-of-work' || evidence.hasFinalised)
  const highest = isFinal ? chain.finalisedHeight : chain.ids.length - 1
  const undone = isFinal ? [] : chain.undone
  const hasBlock = (matches: (id: string) => boolean) =>
    chain.ids.findLastIndex((id, height) => height <= highest && height > 0 && matches(id)) > 0 ||
    undone.some(matches)
  const mayHaveIt = (id: string) =>
    (node && protocol.hasTransaction?.(node, id, transaction)) ?? !evidence.isOlder(id)
  const named = blockNamedBy(result)
  // A chain may answer with something else, but not once it has named a block.
  const namesBlock =
    protocol.hasTransaction !== undefined ||
    evidence.hasNamedBlock ||
    evidence.isOtherNodesBlock(named) ||
    chain.ids.lastIndexOf(named) > 0 ||
    chain.undone.includes(named)
  if (!namesBlock) {
    const flaw = `answered a client before any ${isFinal ? 'final ' : ''}block of its chain had the transaction`
    return { namesBlock, flaw: hasBlock(mayHaveIt) ? undefined : flaw }
  }
  const told = (which: string) => ({
    namesBlock,
    flaw: `told a client that its transaction is in block ${blockText(named)}, which ${which}`,
  })
  if (!mayHaveIt(named)) return told('does not have it')
  if (hasBlock((id) => id === named)) return { namesBlock, flaw: undefined }
  return told(isFinal ? 'is not final' : 'is not on its chain')
}
