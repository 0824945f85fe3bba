import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { type Identifier, nullIdentifier } from '@quorate/bitcoin-rules/identifier'
import { machine } from '@quorate/protocol-api'
import { type BlockEntry, type BlockIndex, blockIndexOf } from './block-index.ts'
import { NakamotoCommand, NakamotoMessage, NakamotoRecord } from './nakamoto.messages.ts'
import { chainOf, nakamotoParameters } from './nakamoto.parameters.ts'
import { nakamotoState } from './nakamoto.state.ts'

/**
 * A node's stored blocks, and the valid headers whose blocks have not arrived yet. Together they form a
 * tree rooted at the genesis block. One of its branches is the active chain.
 */
export abstract class BlockStore extends machine({
  state: nakamotoState,
  message: NakamotoMessage,
  record: NakamotoRecord,
  command: NakamotoCommand,
  timers: ['request', 'resync', 'refresh'],
  parameters: nakamotoParameters,
}) {
  /** The only method that changes durable fields. After a crash the records are replayed in order. */
  apply(record: NakamotoRecord): void {
    switch (record.kind) {
      case 'block':
        this.blocks.push(record.block)
        // A block that extends the active chain is on it already.
        if (this.activeChain[this.activeChain.length - 1] !== record.block.id) {
          this.sideBlocks.set(record.block.id, this.blocks.length)
        }
        if (record.active) this.activeTip = record.block.id
        return
      case 'tip':
        this.activeTip = record.block
        return
      case 'mark':
        if (record.as === 'not invalid') this.marks.delete(record.block)
        else this.marks.set(record.block, record.as)
        return
      case 'payment':
        this.payments.set(record.request, record.transaction)
        return
    }
  }

  /** The block index that all nodes of a host share. Look up only blocks that this node knows. */
  get index(): BlockIndex {
    return blockIndexOf(this.host, this)
  }

  /** The chain to follow, as selected by the parameters. A subclass for another chain overrides this. */
  get chosenChain(): ChainParameters {
    return chainOf(this.parameters)
  }

  /** The chain parameters that this node enforces. */
  get chain(): ChainParameters {
    return this.index.chain
  }

  /** The last block of the active chain. During a reorg it is still the old one. */
  get tip(): BlockEntry {
    const { index, activeTip } = this
    if (activeTip === nullIdentifier) return index.genesis
    return index.entries.get(activeTip) ?? (this.indexAgain(activeTip) as BlockEntry)
  }

  // Headers.

  /** Whether this header is known and valid. */
  isKnown(id: Identifier): boolean {
    return this.entryOf(id) !== undefined
  }

  /** The index entry of a header, if the header is known. */
  entryOf(id: Identifier): BlockEntry | undefined {
    const entry = this.index.entries.get(id)
    if (entry === undefined) return this.indexAgain(id)
    return this.isStored(entry) || this.headers.has(id) ? entry : undefined
  }

  /** The index entry of a header that must be known. */
  entry(id: Identifier): BlockEntry {
    const entry = this.entryOf(id)
    if (entry === undefined) throw new Error(`block ${id} is not known`)
    return entry
  }

  /**
   * Adds to the host's index what this node knows and the index lacks: the active chain, and the branch
   * that ends in this header.
   * @returns the header's entry, if the header is known
   */
  indexAgain(id: Identifier): BlockEntry | undefined {
    const { index } = this
    const { entries } = index
    const end = this.activeChain[this.activeChain.length - 1]
    if (end !== undefined && !entries.has(end)) {
      let parent = index.genesis
      for (const { header } of this.blocks) {
        if (header.id === this.activeChain[parent.height + 1]) parent = index.add(header, parent)
      }
    }
    const branch: BlockHeader[] = []
    let at = id
    while (!entries.has(at)) {
      const index = this.sideBlocks.get(at)
      const header = index === undefined ? this.headers.get(at) : this.blockAt(index).header
      if (header === undefined) return undefined
      branch.push(header)
      at = header.previous
    }
    let entry = entries.get(at) as BlockEntry
    for (const header of branch.reverse()) entry = index.add(header, entry)
    return entry
  }

  forgetHeader(id: Identifier): void {
    this.headers.delete(id)
    this.early.delete(id)
  }

  /** Forgets the pending headers that match, children before their parents. */
  forgetHeaders(matches: (id: Identifier) => boolean): void {
    for (const id of [...this.headers.keys()].filter(matches).reverse()) this.forgetHeader(id)
  }

  /** Forgets all pending headers, except those of the branches that end in `kept`. */
  forgetSideBranches(kept: readonly BlockEntry[]): void {
    const needed = new Set<Identifier>()
    for (let at of kept) {
      for (; this.headers.has(at.id) && !needed.has(at.id); at = at.parent as BlockEntry) {
        needed.add(at.id)
      }
    }
    if (needed.size < this.headers.size) this.forgetHeaders((id) => !needed.has(id))
  }

  // Blocks.

  isActive({ id, height }: BlockEntry): boolean {
    return id === this.activeTip || this.activeChain[height] === id
  }

  /** Whether the block of this header is stored. */
  isStored(entry: BlockEntry): boolean {
    return this.isActive(entry) || (this.sideBlocks.size > 0 && this.sideBlocks.has(entry.id))
  }

  /** The block with this hash, if it is stored. */
  blockOf(id: Identifier): Block | undefined {
    const entry = this.entryOf(id)
    return entry === undefined ? undefined : this.bodyOf(entry)
  }

  /** The block of this header, if it is stored. */
  bodyOf(entry: BlockEntry): Block | undefined {
    const index = this.arrivalIndexOf(entry)
    return index === undefined ? undefined : this.blockAt(index)
  }

  /** A stored block's index in order of arrival. The genesis block has index 0. */
  arrivalIndexOf(entry: BlockEntry): number | undefined {
    if (!this.isActive(entry)) return this.sideBlocks.get(entry.id)
    if (this.blocks[entry.arrivalHint - 1]?.id === entry.id) return entry.arrivalHint
    // Only its ancestors and side blocks can have arrived before it, which bounds its index.
    let index = Math.min(entry.height + this.sideBlocks.size, this.blocks.length)
    while (this.blockAt(index).id !== entry.id) index -= 1
    return index
  }

  /** The block at this index in order of arrival. */
  blockAt(index: number): Block {
    return index === 0 ? this.chain.genesis : (this.blocks[index - 1] as Block)
  }
}
