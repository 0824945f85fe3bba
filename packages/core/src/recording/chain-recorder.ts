import type { Plan } from '../experiments/index.ts'
import type { BlockSummary, ChainSummary, Micros, NodeId } from '../model/index.ts'
import { rosenfeldProbability } from '../reproduction/nakamoto/double-spend-formulas.ts'
import type { RecordedBlock, RecordedChain, RecordedTip, ReversalRisk } from './family-recording.ts'

/** The number of blocks below the nodes' tips with which a window starts. */
const blocksBefore = 24
/** The greatest confirmation depth for which the probability of a reversal is computed. */
const maxDepth = 12
/** The hash power of the hypothetical attacker that is assumed when no node attacks. */
const defaultShare = 0.1

/** Each node's share of the hash power, and the nodes that attack. */
export type Miners = Pick<Plan, 'byzantine' | 'hashShares'>

/** Records the tree of blocks, and each node's tip. */
export class ChainRecorder {
  readonly #nameOf: (id: string) => string
  readonly #hashShares: readonly number[]
  readonly #risk: ReversalRisk
  /** The miner and the time of each block, across all windows. */
  readonly #found = new Map<
    string,
    { readonly miner: NodeId | undefined; readonly atMicros: Micros }
  >()
  readonly #last: ChainSummary[] = []
  #blocks: RecordedBlock[] = []
  #tips: RecordedTip[][] = []
  /** Maps a block's id to its index in `#blocks`. */
  readonly #indexes = new Map<string, number>()

  constructor(plan: Miners, nameOf: (id: string) => string) {
    this.#nameOf = nameOf
    this.#hashShares = plan.hashShares
    this.#risk = riskOf(plan)
    this.#tips = plan.hashShares.map(() => [])
  }

  begin(atMicros: Micros): void {
    this.#blocks = []
    this.#tips = this.#hashShares.map(() => [])
    this.#indexes.clear()
    for (const [node, chain] of this.#last.entries()) this.#recordSummary(node, chain, atMicros)
  }

  observe(node: NodeId, chain: ChainSummary, atMicros: Micros): void {
    const last = this.#last[node]
    if (last?.tip === chain.tip && last.minesOn === chain.minesOn) return
    this.#last[node] = chain
    this.#recordSummary(node, chain, atMicros)
  }

  get recorded(): RecordedChain {
    return {
      blocks: this.#blocks,
      tips: this.#tips,
      hashShares: this.#hashShares,
      risk: this.#risk,
    }
  }

  #recordSummary(node: NodeId, { minesOn, tip }: ChainSummary, atMicros: Micros): void {
    const indexes = {
      tip: this.#indexOf(tip, node, atMicros),
      minesOn: minesOn && this.#indexOf(minesOn, node, atMicros),
    }
    this.#tips[node]?.push({ atMicros, ...indexes })
  }

  /**
   * Returns a block's index, after adding it and any unknown ancestors. The first node to have a block is
   * its miner.
   */
  #indexOf(block: BlockSummary, node: NodeId, atMicros: Micros): number {
    const added: BlockSummary[] = []
    const limit = this.#blocks.length === 0 ? blocksBefore : Number.POSITIVE_INFINITY
    let next: BlockSummary | undefined = block
    while (next && !this.#indexes.has(next.id) && added.length < limit) {
      added.push(next)
      next = next.parent
    }
    for (const { height, id, parent } of added.reverse()) {
      let found = this.#found.get(id)
      if (!found) {
        found = { miner: height === 0 ? undefined : node, atMicros }
        this.#found.set(id, found)
      }
      this.#indexes.set(id, this.#blocks.length)
      this.#blocks.push({
        name: this.#nameOf(id),
        height,
        parent: parent && this.#indexes.get(parent.id),
        miner: found.miner,
        foundMicros: found.atMicros,
      })
    }
    return this.#indexes.get(block.id) as number
  }
}

function riskOf({ byzantine, hashShares }: Miners): ReversalRisk {
  const real = [...byzantine.keys()].reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
  const share = real > 0 ? real : defaultShare
  const byDepth = Array.from({ length: maxDepth + 1 }, (_, depth) =>
    rosenfeldProbability(share, depth),
  )
  return { share, isReal: real > 0, byDepth }
}
