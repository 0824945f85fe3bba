import type { NodeId } from '../../model/index.ts'
import { type Block, LinkedBlock, noBlocks } from '../block.ts'
import type { ChainView } from '../declaration.ts'
import { honestBlock, stampHonestly } from '../own-block.ts'
import type { Rules } from '../rules.ts'

/** Its data is the round that found it. Everything else is in arrays by round, which spares the garbage collector. */
export type FoundBlock = LinkedBlock<number>
export const roundOf = (block: Block) => (block as FoundBlock).data ?? -1

/** Node 0 is the attacker. */
const firstMiner = 1

/** Honest miners that hear all blocks in the same order. Each of the honest nodes has an equal part of their hash power. */
export class HonestMiners {
  head: FoundBlock
  /** Of a block on the head. If it depends on the maker, this is the harmonic mean, which gives their rate. */
  difficulty = 1
  /** Undefined if all have the same. */
  #difficultyByMiner: number[] | undefined = undefined
  /** The time of the current round. */
  nowMs = 0
  readonly #rules: Rules
  /** By round: the block's latest child, or null. Undefined for a block that they do not have. */
  readonly #lastChild: (FoundBlock | null | undefined)[] = [null]
  readonly #olderSibling: (FoundBlock | null | undefined)[] = [null]
  readonly #receivedMs = [0]

  constructor(rules: Rules, genesis: FoundBlock) {
    this.head = genesis
    this.#rules = rules
    this.updateDifficulty(this.viewAt(0))
  }

  has(block: FoundBlock): boolean {
    return this.#lastChild[roundOf(block)] !== undefined
  }

  readonly children = (block: Block): readonly Block[] => {
    const last = this.has(block as FoundBlock) ? this.#lastChild[roundOf(block)] : null
    if (!last) return noBlocks
    const children = [last]
    for (let one = this.#olderSibling[roundOf(last)]; one; one = this.#olderSibling[roundOf(one)])
      children.unshift(one)
    return children
  }

  readonly receivedAtMs = (block: Block): number =>
    this.has(block as FoundBlock) ? (this.#receivedMs[roundOf(block)] as number) : this.nowMs

  /** Sets their clock. */
  viewAt(nowMs: number): ChainView {
    this.nowMs = nowMs
    return this.#rules.viewAt(nowMs, this)
  }

  /** @param other the other group, whose difficulty is reused if it has the same head */
  hear(block: FoundBlock, view: ChainView, other: HonestMiners): void {
    const round = roundOf(block)
    while (this.#lastChild.length <= round) {
      this.#lastChild.push(undefined)
      this.#olderSibling.push(undefined)
      this.#receivedMs.push(0)
    }
    this.#olderSibling[round] = this.#lastChild[roundOf(block.parent)]
    this.#lastChild[roundOf(block.parent)] = block
    this.#lastChild[round] = null
    this.#receivedMs[round] = view.nowMs
    const head = this.#rules.head(this.head, block, view)
    if (head === this.head) return
    const isKnown = head === other.head
    this.head = head
    if (!isKnown) return this.updateDifficulty(view)
    this.difficulty = other.difficulty
    this.#difficultyByMiner = other.#difficultyByMiner
  }

  /** For a new head, and as time passes if the difficulty depends on the timestamp. */
  updateDifficulty(view: ChainView): void {
    this.difficulty = this.#difficultyOf(firstMiner, view)
    if (!this.#rules.hasReadMaker) return
    const all = [this.difficulty]
    for (let miner = firstMiner + 1; miner < this.#rules.nodes; miner += 1)
      all.push(this.#difficultyOf(miner, view))
    this.#difficultyByMiner = all
    this.difficulty = all.length / all.reduce((sum, one) => sum + 1 / one, 0)
  }

  /** @param ticket a uniform number in [0, 1), which chooses the miner */
  newBlock(view: ChainView, ticket: number, hash: number): FoundBlock {
    const index = this.#indexOfWinner(ticket)
    const difficulty = this.#difficultyByMiner?.[index] ?? this.difficulty
    const block = new LinkedBlock(this.head, firstMiner + index, view.nowMs, difficulty, hash)
    this.#rules.stamp(block, view.nowMs)
    block.uncles = this.#rules.uncles(this.head, view)
    stampHonestly(this.#rules, block, view)
    return block
  }

  #difficultyOf(miner: NodeId, view: ChainView): number {
    const rules = this.#rules
    if (!rules.hasReadTimestamp) {
      const difficulty = rules.uncheckedDifficulty(this.head, miner, view.nowMs)
      if (!rules.hasReadTimestamp) return difficulty
    }
    // The miner's clock may not be a valid timestamp.
    return honestBlock(rules, this.head, miner, view, 0.5).difficulty
  }

  #indexOfWinner(ticket: number): number {
    const miners = this.#rules.nodes - firstMiner
    const all = this.#difficultyByMiner
    if (!all) return Math.min(Math.floor(ticket * miners), miners - 1)
    let left = (ticket * miners) / this.difficulty
    for (let index = 0; index < miners - 1; index += 1) {
      left -= 1 / (all[index] as number)
      if (left < 0) return index
    }
    return miners - 1
  }
}
