import { type Block, type LinkedBlock, noBlocks } from '@quorate/user-chains/block'
import { countOperations, operationsPerArrivalTime } from '@quorate/user-chains/budget'
import type { ChainView } from '@quorate/user-chains/declaration'
import { type GroupMember, MinerGroup } from '@quorate/user-chains/miner-group'
import type { Rules } from '@quorate/user-chains/rules'

/** Its data is the round that found it. Everything else is in arrays by round, which spares the garbage collector. */
export type FoundBlock = LinkedBlock<number>
export const roundOf = (block: Block) => (block as FoundBlock).data ?? -1

/** Honest nodes that hear all blocks in the same order, and mine on their head. */
export class HonestNodes {
  readonly miners: MinerGroup<number>
  readonly #rules: Rules
  /** At the time of the current round. */
  #view: ChainView
  /** By round: the block's latest child, or null. Undefined for a block that they do not have. */
  readonly #lastChild: (FoundBlock | null | undefined)[] = [null]
  readonly #olderSibling: (FoundBlock | null | undefined)[] = [null]
  readonly #receivedMs = [0]

  constructor(rules: Rules, genesis: FoundBlock, members: readonly GroupMember[]) {
    this.#rules = rules
    this.#view = rules.viewAt(0, this)
    this.miners = new MinerGroup(rules, members, genesis, this)
  }

  get head(): FoundBlock {
    return this.miners.tip
  }

  has(block: FoundBlock): boolean {
    return this.#lastChild[roundOf(block)] !== undefined
  }

  readonly children = (block: Block): readonly Block[] => {
    countOperations(1)
    const last = this.has(block as FoundBlock) ? this.#lastChild[roundOf(block)] : null
    if (!last) return noBlocks
    const children = [last]
    for (let one = this.#olderSibling[roundOf(last)]; one; one = this.#olderSibling[roundOf(one)])
      children.unshift(one)
    return children
  }

  readonly receivedAtMs = (block: Block): number => {
    countOperations(operationsPerArrivalTime)
    return this.has(block as FoundBlock)
      ? (this.#receivedMs[roundOf(block)] as number)
      : this.#view.nowMs
  }

  /** Sets their clock. */
  viewAt(nowMs: number): ChainView {
    if (nowMs !== this.#view.nowMs) this.#view = this.#rules.viewAt(nowMs, this)
    return this.#view
  }

  hear(block: FoundBlock, view: ChainView): void {
    const round = roundOf(block)
    while (this.#lastChild.length <= round) {
      this.#lastChild.push(undefined)
      this.#olderSibling.push(undefined)
      this.#receivedMs.push(0)
    }
    const parentRound = roundOf(block.parent)
    this.#olderSibling[round] = this.#lastChild[parentRound]
    this.#lastChild[parentRound] = block
    this.#lastChild[round] = null
    this.#receivedMs[round] = view.nowMs
    this.miners.tip = this.#rules.head(this.head, block, view)
  }
}
