import { type Block, type LinkedBlock, noBlocks } from '../block.ts'
import { countOperations, operationsPerArrivalTime } from '../budget.ts'
import type { ChainView } from '../declaration.ts'
import type { Rules } from '../rules.ts'

/** Its data is the true time at which it was found. */
export type FoundBlock = LinkedBlock<number>

/** A chain that forks into two branches. */
export interface Fork {
  readonly rules: Rules
  /** By height. The blocks above `base` are not part of the fork. */
  readonly history: readonly FoundBlock[]
  /** The last block that the branches share. */
  readonly base: FoundBlock
  readonly honest: FoundBlock[]
  /** The attacker's branch, even after it has been published. */
  readonly secret: FoundBlock[]
}

/** What a node has received of one branch. */
export interface Received {
  readonly blocks: readonly FoundBlock[]
  /** It has this many of the blocks. */
  count: number
  /** When it received the first of the blocks. */
  readonly receivedMs?: readonly number[]
  /** It received none of the other blocks before this time, and each later block as soon as that was found. */
  readonly sinceMs: number
}

export function allOf(blocks: readonly FoundBlock[], sinceMs = 0): Received {
  return { blocks, count: Number.POSITIVE_INFINITY, sinceMs }
}

/** A node that has the history up to a fork, and parts of its branches. */
export class Observer {
  /** Whether a rule has asked for a block's children, or for when it arrived. */
  hasBeenRead = false
  readonly #fork: Fork
  readonly #branches: readonly Received[]
  #nowMs = 0

  /** @param branches in the order in which the node heard of them */
  constructor(fork: Fork, branches: readonly Received[]) {
    this.#fork = fork
    this.#branches = branches
  }

  viewAt(nowMs: number): ChainView {
    this.#nowMs = nowMs
    return this.#fork.rules.viewAt(nowMs, this)
  }

  /** Receives the rest of a branch, up to its first invalid block, and returns the head after that. */
  receive(branch: Received, current: FoundBlock, nowMs: number): FoundBlock {
    const { rules } = this.#fork
    const view = this.viewAt(nowMs)
    let head = current
    for (let block = branch.blocks[branch.count]; block; block = branch.blocks[branch.count]) {
      if (!rules.valid(block, view)) break
      branch.count += 1
      head = rules.head(head, block, view)
    }
    return head
  }

  readonly children = (block: Block): readonly Block[] => {
    const { base, history } = this.#fork
    this.#countRead(1)
    const index = block.height - base.height
    if (index < 0) return [history[block.height + 1] as Block]
    let children: readonly Block[] = noBlocks
    for (const { blocks, count } of this.#branches) {
      const child = index < count ? blocks[index] : undefined
      if (child?.parent === block) children = children === noBlocks ? [child] : [...children, child]
    }
    return children
  }

  readonly receivedAtMs = (block: Block): number => {
    const { base } = this.#fork
    this.#countRead(operationsPerArrivalTime)
    const foundMs = (block as FoundBlock).data as number
    const index = block.height - base.height - 1
    if (index < 0) return foundMs
    for (const { blocks, count, receivedMs, sinceMs } of this.#branches)
      if (index < count && blocks[index] === block)
        return receivedMs?.[index] ?? Math.max(foundMs, sinceMs)
    return this.#nowMs
  }

  #countRead(operations: number): void {
    countOperations(operations)
    this.hasBeenRead = true
  }
}
