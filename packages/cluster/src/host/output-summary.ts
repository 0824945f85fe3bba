import type { Output } from '@quorate/protocol-api'

/** A block on a node's chain. */
export interface BlockAtHeight {
  readonly id: string
  readonly height: number
}

/** A reorg that undid final blocks. */
export interface FinalityReversal {
  readonly undoneFinalBlocks: number
  /** The height of the last block that the old and the new chain share. */
  readonly forkHeight: number
  readonly oldHead: BlockAtHeight | undefined
  readonly newHead: BlockAtHeight
}

/** What a node's outputs say about its progress since it started. It needs no knowledge of the node's fields. */
export class OutputSummary {
  appliedIndex = 0
  head: BlockAtHeight | undefined
  finalised: BlockAtHeight | undefined
  /** How often the node has undone blocks. */
  reorgs = 0
  undoneFinalBlocks = 0
  /** The ids of the active chain, by height. */
  readonly #chain: string[] = []
  readonly #onReversal: (reversal: FinalityReversal) => void

  constructor(onReversal: (reversal: FinalityReversal) => void) {
    this.#onReversal = onReversal
  }

  add(event: Output): void {
    if (event.kind === 'committed' || event.kind === 'restored') this.appliedIndex = event.index
    else if (event.kind === 'adopted') this.#adopt(event)
    else if (event.kind === 'finalised') this.finalised = { id: event.block, height: event.height }
  }

  /** Returns undefined unless the block is on the active chain. */
  blockOnChain(id: string): BlockAtHeight | undefined {
    const height = this.#chain.lastIndexOf(id)
    return height === -1 ? undefined : { id, height }
  }

  /** The block of the active chain at this height. Undefined for the genesis block, which no node outputs. */
  blockAt(height: number): BlockAtHeight | undefined {
    const id = this.#chain[height]
    return id === undefined ? undefined : { id, height }
  }

  #adopt({ tip, height, disconnected, connected }: Extract<Output, { kind: 'adopted' }>): void {
    const oldHead = this.head
    this.head = { id: tip, height }
    if (disconnected > 0) this.reorgs += 1
    this.#chain.length = Math.max(0, height + 1 - connected.length)
    for (const id of connected) this.#chain.push(id)
    const forkHeight = Math.max(0, height - connected.length)
    const undoneFinalBlocks = (this.finalised?.height ?? 0) - forkHeight
    if (disconnected === 0 || undoneFinalBlocks <= 0) return
    // Otherwise the status would name a block of the old chain, and the next reorg would count it again.
    this.finalised = this.blockAt(forkHeight)
    this.undoneFinalBlocks += undoneFinalBlocks
    this.#onReversal({ undoneFinalBlocks, forkHeight, oldHead, newHead: this.head })
  }
}
