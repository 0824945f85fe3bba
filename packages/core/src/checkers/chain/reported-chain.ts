import { readUtf8 } from '../../base/utf8.ts'
import type { Awaited, Output } from '../../model/index.ts'
import { blockText } from './block-text.ts'

// The rules for one node's chain, which the simulator and the model checker share. A flaw is the rest of a
// sentence about that node.

/** A node's active chain, as its outputs describe it. */
export interface ReportedChain {
  /** By height. The genesis block is never output, and has an empty id. */
  readonly ids: string[]
  /** 0 after a crash, since the node then finalises its blocks again. */
  finalisedHeight: number
}

export type ChainOutput = Extract<Output, { readonly kind: 'adopted' | 'finalised' }>

export const isChainOutput = (output: Output): output is ChainOutput =>
  output.kind === 'adopted' || output.kind === 'finalised'

/** Updates the chain. Returns the flaw if the head no longer extends the finalised block. */
export function follow(chain: ReportedChain, output: ChainOutput): string | undefined {
  const { ids, finalisedHeight } = chain
  const { height } = output
  if (output.kind === 'finalised') {
    chain.finalisedHeight = height
    if (ids[height] === output.block && height > finalisedHeight) return undefined
    const at = ids.lastIndexOf(output.block)
    const where = at < 0 ? 'is not on its chain' : `it adopted at height ${at}`
    const why =
      height > finalisedHeight ? `which ${where}` : `after a block of height ${finalisedHeight}`
    return `finalised block ${blockText(output.block)} of height ${height}, ${why}`
  }
  const fork = height - output.connected.length
  const undone = finalisedHeight > Math.max(0, fork) ? (ids[finalisedHeight] ?? '') : undefined
  if (ids.length !== fork + 1) ids.length = Math.max(0, fork + 1)
  for (const id of output.connected) ids.push(id)
  if (undone === undefined) return undefined
  return `disconnected block ${blockText(undone)} of height ${finalisedHeight}, which it had finalised`
}

/** A reply to a transaction, and what an engine knows about the blocks that it may name. */
export interface Receipt {
  readonly result: Uint8Array
  readonly awaits: Awaited
  /** Whether a block with this id has been on a chain. */
  isBlock(id: string): boolean
  /** False if the block is known not to have the transaction, for example because it is older. */
  mayHaveIt(id: string): boolean
  /** A reply can wait for the disk, and a reorg can undo its block meanwhile. */
  readonly mayBeUndone: boolean
}

export function receiptFlaw(
  { ids, finalisedHeight }: ReportedChain,
  receipt: Receipt,
): string | undefined {
  const isFinal = receipt.awaits === 'final'
  const highest = isFinal ? finalisedHeight : ids.length - 1
  const id = blockNamedBy(receipt.result)
  if (!receipt.isBlock(id)) {
    if (ids.findLast((one, height) => height > 0 && height <= highest && receipt.mayHaveIt(one)))
      return undefined
    return `answered a client before any ${isFinal ? 'final ' : ''}block of its chain had the transaction`
  }
  const told = `told a client that its transaction is in block ${blockText(id)}`
  if (!receipt.mayHaveIt(id)) return `${told}, which does not have it`
  if (ids.lastIndexOf(id, highest) > 0) return undefined
  if (isFinal) return `${told}, which is not final`
  return receipt.mayBeUndone ? undefined : `${told}, which is not on its chain`
}

/** A receipt is the id of a block, in UTF-8. Empty for any other bytes. */
export function blockNamedBy(result: Uint8Array): string {
  try {
    return readUtf8(result, 0, result.length)
  } catch {
    return ''
  }
}
