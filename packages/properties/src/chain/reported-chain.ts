import { readUtf8 } from '@quorate/primitives/utf8'
import type { Output } from '@quorate/protocol-api'
import { blockText } from './block-text.ts'

// The definitions of finality, which the simulator, the model checker and `chaos` share. A flaw is the rest of a
// sentence about one node.

/** A node's active chain, as its outputs describe it. */
export interface ReportedChain {
  /** By height. The genesis block is never output, and has an empty id. */
  readonly ids: string[]
  /** 0 after a crash, since the node then finalises its blocks again. */
  finalisedHeight: number
  /** The blocks that reorgs have taken off the chain since the node started. */
  readonly undone: string[]
}

export const newChain = (): ReportedChain => ({ ids: [''], finalisedHeight: 0, undone: [] })

/** The blocks stay, because a node need not output its chain again after a restart. Bitcoin's nodes do not. */
export function followCrash(chain: ReportedChain): void {
  chain.finalisedHeight = 0
  chain.undone.length = 0
}

export type ChainOutput = Extract<Output, { readonly kind: 'adopted' | 'finalised' }>

export const isChainOutput = (output: Output): output is ChainOutput =>
  output.kind === 'adopted' || output.kind === 'finalised'

/** Updates the chain. The definition of `the head extends the finalised block` is that this returns no flaw. */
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
  const lost = finalisedHeight > Math.max(0, fork) ? (ids[finalisedHeight] ?? '') : undefined
  if (output.disconnected > 0)
    for (const id of ids.slice(Math.max(0, fork) + 1)) chain.undone.push(id)
  if (ids.length !== fork + 1) ids.length = Math.max(0, fork + 1)
  for (const id of output.connected) ids.push(id)
  if (lost === undefined) return undefined
  return `disconnected block ${blockText(lost)} of height ${finalisedHeight}, which it had finalised`
}

/** The first block that any node finalised at a height. */
export interface FinalBlock {
  readonly key: string
}

/**
 * The definition of `finalised blocks agree`. Call it after `follow` for a `finalised` output.
 * @param first by height. It gets an entry for each block that no node had finalised yet.
 * @param comparedHeight the node's finalised height before this output
 * @returns the earlier final block that conflicts with the node's, and the flaw
 */
export function addFinalBlocks<Entry extends FinalBlock>(
  first: (Entry | undefined)[],
  { ids, finalisedHeight }: ReportedChain,
  comparedHeight: number,
  entryOf: (id: string) => Entry,
): { readonly earlier: Entry; readonly flaw: string } | undefined {
  const highest = Math.min(finalisedHeight, ids.length - 1)
  const shared = Math.max(0, Math.min(highest, first.length - 1))
  for (let height = shared + 1; height <= highest; height += 1) {
    const id = ids[height]
    if (id) first[height] = entryOf(id)
  }
  for (let height = shared; height >= Math.min(shared, comparedHeight + 1); height -= 1) {
    const [earlier, own] = [first[height], ids[height]]
    if (!earlier || !own || own === earlier.key) continue
    const flaw = `finalised block ${blockText(own)} at height ${height}, but ${blockText(earlier.key)} was finalised earlier`
    return { earlier, flaw }
  }
  return undefined
}

/** A receipt is the id of a block, in UTF-8. Empty for any other bytes. */
export function blockNamedBy(result: Uint8Array): string {
  try {
    return readUtf8(result, 0, result.length)
  } catch {
    return ''
  }
}
