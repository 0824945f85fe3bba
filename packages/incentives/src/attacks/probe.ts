import { type Block, LinkedBlock } from '@quorate/user-chains/block'
import type { ChainView } from '@quorate/user-chains/declaration'
import { honestBlock } from '@quorate/user-chains/own-block'
import { RuleError, type Rules } from '@quorate/user-chains/rules'

// A check that is missing from `valid` changes nothing while all nodes make honest blocks. So before the search, the
// rule is offered blocks that no honest node makes.

export const dishonestBlocks = {
  future: 'a timestamp ten years in the future',
  past: 'a timestamp from before the chain began',
  ancestor: 'an uncle that is an ancestor of the block',
  repeated: 'the same uncle twice in one block',
  cited: 'an uncle that the parent has already cited',
} as const

export type DishonestBlock = keyof typeof dishonestBlocks

export interface Probe {
  /** The dishonest blocks that `valid` does not reject. */
  readonly accepted: readonly DishonestBlock[]
  /** How far ahead of the clock a timestamp may be, rounded up, and at most ten years. */
  readonly maxAheadIntervals: number
  /** Whether the rules cite stale blocks, or the fork choice looks at them or at when blocks arrived. */
  readonly dependsOnDelays: boolean
}

/** Not a round number, since a rule may be stricter at the start of a period. */
const chainBlocks = 157
/** Each of the latest blocks has a stale sibling. */
const staleBlocks = 3
const tenYearsMs = 3_653 * 86_400_000

/** @throws RuleError if the rules fail on honest blocks */
export function probeRules(rules: Rules): Probe {
  const chain = new ProbedChain(rules)
  const { head, view } = chain
  const [uncle] = rules.uncles(head, view)
  const citing = (parent: LinkedBlock, uncles: readonly LinkedBlock[]) =>
    Object.assign(chain.blockOn(parent), { uncles })
  const isAccepted: { readonly [kind in DishonestBlock]: boolean } = {
    future: chain.acceptsTime(view.nowMs + tenYearsMs),
    past: chain.acceptsTime(-tenYearsMs) || chain.acceptsTime(0),
    ancestor: head.latest(staleBlocks).some((one) => chain.accepts(citing(head, [one]))),
    repeated: uncle !== undefined && chain.accepts(citing(head, [uncle, uncle])),
    cited: uncle !== undefined && chain.accepts(citing(citing(head, [uncle]), [uncle])),
  }
  const kinds = Object.keys(dishonestBlocks) as DishonestBlock[]
  return {
    accepted: kinds.filter((kind) => isAccepted[kind]),
    maxAheadIntervals: maxAheadIntervalsOf(chain, rules.intervalMs),
    dependsOnDelays: rules.declared.uncles !== undefined || chain.forkChoiceReadsView(),
  }
}

function maxAheadIntervalsOf(chain: ProbedChain, intervalMs: number): number {
  let [valid, invalid] = [0, Math.ceil(tenYearsMs / intervalMs)]
  while (invalid - valid > 1) {
    const middle = Math.floor((valid + invalid) / 2)
    if (chain.acceptsTime(chain.view.nowMs + middle * intervalMs)) valid = middle
    else invalid = middle
  }
  return invalid
}

/** An honest chain that has kept its pace, with a few stale blocks at its end. */
class ProbedChain {
  head: LinkedBlock = LinkedBlock.genesis(undefined)
  /** At the time when the next block is due. */
  view: ChainView
  readonly #rules: Rules
  readonly #children = new Map<Block, Block[]>()
  readonly #receivedMs = new Map<Block, number>()

  constructor(rules: Rules) {
    this.#rules = rules
    this.view = this.#viewAt(rules.intervalMs)
    for (let height = 1; height <= chainBlocks; height += 1) {
      const count = height > chainBlocks - staleBlocks ? 2 : 1
      const siblings = Array.from({ length: count }, (_, i) => this.blockOn(this.head, i))
      this.#children.set(this.head, siblings)
      for (const block of siblings) {
        block.uncles = []
        this.#receivedMs.set(block, this.view.nowMs)
      }
      this.head = siblings[0] as LinkedBlock
      this.view = this.#viewAt((height + 1) * rules.intervalMs)
    }
  }

  /** The nodes take turns. */
  blockOn(parent: LinkedBlock, sibling = 0): LinkedBlock {
    const maker = (parent.height + sibling) % this.#rules.nodes
    return honestBlock(this.#rules, parent, maker, this.view, 0.5 + sibling / 4)
  }

  /** A rule that throws has not rejected the block either. The attacker then sends one, and the search reports the error. */
  accepts(block: LinkedBlock, view = this.#viewAt(block.timeMs)): boolean {
    try {
      return this.#rules.valid(block, view)
    } catch (error) {
      if (error instanceof RuleError) return true
      throw error
    }
  }

  acceptsTime(timeMs: number): boolean {
    const block = this.blockOn(this.head)
    this.#rules.stamp(block, timeMs)
    return this.accepts(block, this.view)
  }

  forkChoiceReadsView(): boolean {
    const { head, view } = this
    let hasRead = false
    const noted =
      <Result>(read: (block: Block) => Result) =>
      (block: Block) => {
        hasRead = true
        return read(block)
      }
    const known = { children: noted(view.children), receivedAtMs: noted(view.receivedAtMs) }
    for (const sibling of view.children(head.parent).slice(1))
      this.#rules.head<Block>(head, sibling, this.#rules.viewAt(view.nowMs, known))
    return hasRead
  }

  #viewAt(nowMs: number): ChainView {
    return this.#rules.viewAt(nowMs, {
      children: (block) => this.#children.get(block) ?? [],
      receivedAtMs: (block) => this.#receivedMs.get(block) ?? nowMs,
    })
  }
}
