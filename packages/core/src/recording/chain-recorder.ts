import type { Plan } from '../experiments/index.ts'
import { rosenfeldProbability } from '../experiments/reproduction/nakamoto/double-spend-formulas.ts'
import type { BlockSummary, ChainSummary, Micros, NodeId } from '../model/index.ts'
import type { RecordedBlock, RecordedChain, RecordedTip, ReversalRisk } from './family-recording.ts'

/** A window begins with so many blocks before the tips of the nodes. */
const blocksBefore = 24
/** The depths for which a film says how likely a reversal is. */
const deepest = 12
/** The attacker that people fear, where nobody attacks. */
const defaultShare = 0.1

/** Who has how much of the hash power, and who attacks. */
export type Miners = Pick<Plan, 'byzantine' | 'hashShares'>

/** Films the tree of blocks, and where each node stands in it. */
export class ChainRecorder {
  readonly #nameOf: (id: string) => string
  readonly #hashShares: readonly number[]
  readonly #risk: ReversalRisk
  /** Who found a block, and when, of the whole run. */
  readonly #found = new Map<
    string,
    { readonly miner: NodeId | undefined; readonly atMicros: Micros }
  >()
  readonly #last: ChainSummary[] = []
  #blocks: RecordedBlock[] = []
  #tips: RecordedTip[][] = []
  /** By id, the place of a block. */
  readonly #places = new Map<string, number>()

  constructor(plan: Miners, nameOf: (id: string) => string) {
    this.#nameOf = nameOf
    this.#hashShares = plan.hashShares
    this.#risk = riskOf(plan)
    this.#tips = plan.hashShares.map(() => [])
  }

  begin(atMicros: Micros): void {
    this.#blocks = []
    this.#tips = this.#hashShares.map(() => [])
    this.#places.clear()
    for (const [node, chain] of this.#last.entries()) this.#note(node, chain, atMicros)
  }

  look(node: NodeId, chain: ChainSummary, atMicros: Micros): void {
    const last = this.#last[node]
    if (last?.tip === chain.tip && last.minesOn === chain.minesOn) return
    this.#last[node] = chain
    this.#note(node, chain, atMicros)
  }

  get filmed(): RecordedChain {
    return {
      blocks: this.#blocks,
      tips: this.#tips,
      hashShares: this.#hashShares,
      risk: this.#risk,
    }
  }

  #note(node: NodeId, { minesOn, tip }: ChainSummary, atMicros: Micros): void {
    const places = {
      tip: this.#place(tip, node, atMicros),
      minesOn: minesOn && this.#place(minesOn, node, atMicros),
    }
    this.#tips[node]?.push({ atMicros, ...places })
  }

  /** The place of a block. If it is new, so are maybe some before it: whoever has it first has found it. */
  #place(block: BlockSummary, node: NodeId, atMicros: Micros): number {
    const added: BlockSummary[] = []
    const limit = this.#blocks.length === 0 ? blocksBefore : Number.POSITIVE_INFINITY
    let next: BlockSummary | undefined = block
    while (next && !this.#places.has(next.id) && added.length < limit) {
      added.push(next)
      next = next.parent
    }
    for (const { height, id, parent } of added.reverse()) {
      let found = this.#found.get(id)
      if (!found) {
        found = { miner: height === 0 ? undefined : node, atMicros }
        this.#found.set(id, found)
      }
      this.#places.set(id, this.#blocks.length)
      this.#blocks.push({
        name: this.#nameOf(id),
        height,
        parent: parent && this.#places.get(parent.id),
        miner: found.miner,
        foundMicros: found.atMicros,
      })
    }
    return this.#places.get(block.id) as number
  }
}

function riskOf({ byzantine, hashShares }: Miners): ReversalRisk {
  const real = [...byzantine.keys()].reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
  const share = real > 0 ? real : defaultShare
  const byDepth = Array.from({ length: deepest + 1 }, (_, depth) =>
    rosenfeldProbability(share, depth),
  )
  return { share, isReal: real > 0, byDepth }
}
