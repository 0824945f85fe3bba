import type {
  AnyNode,
  BlockSummary,
  ChainSummary,
  Micros,
  NodeId,
  Presentation,
} from '@quorate/protocol-api'
import { rosenfeldProbability } from '@quorate/protocols/nakamoto/presentation/reversal-risk'
import type { Plan } from '@quorate/simulator/experiments'
import type { RecordedBlock, RecordedChain, RecordedTip, ReversalRisk } from './family-recording.ts'

/** A window starts with this many blocks below the nodes' tips, or with more if the tips fork earlier. */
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
  readonly #measure: Presentation['reversal']
  #risk: ReversalRisk
  /** The miner and the time of each block, across all windows. */
  readonly #found = new Map<
    string,
    { readonly miner: NodeId | undefined; readonly atMicros: Micros }
  >()
  readonly #last: ChainSummary[] = []
  #blocks: RecordedBlock[] = []
  /** The height of the oldest block in this window. */
  #firstHeight = 0
  #tips: RecordedTip[][] = []
  /** Maps a block's id to its index in `#blocks`. */
  readonly #indexes = new Map<string, number>()

  constructor(plan: Miners, { blockName, reversal }: Presentation) {
    this.#nameOf = blockName ?? ((id) => id)
    this.#measure = reversal
    this.#hashShares = plan.hashShares
    this.#risk = { ...attackerOf(plan), byDepth: [] }
    this.#tips = plan.hashShares.map(() => [])
  }

  begin(atMicros: Micros): void {
    this.#blocks = []
    this.#tips = this.#hashShares.map(() => [])
    this.#indexes.clear()
    this.#firstHeight = firstHeightOf(
      this.#last.flatMap(({ tip, minesOn }) => [tip, minesOn ?? tip]),
    )
    for (const [node, chain] of this.#last.entries()) this.#recordSummary(node, chain, atMicros)
  }

  observe(node: NodeId, state: AnyNode, chain: ChainSummary, atMicros: Micros): void {
    if (this.#last.length === 0) this.#risk = this.#riskFor(state)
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

  #riskFor(state: AnyNode): ReversalRisk {
    const { share, isReal } = this.#risk
    if (!this.#measure) {
      const depths = Array.from({ length: maxDepth + 1 }, (_, depth) => depth)
      return { share, isReal, byDepth: depths.map((depth) => rosenfeldProbability(share, depth)) }
    }
    const summary = this.#measure(state, share)
    if (!summary?.chances.length) return this.#risk
    const chances = summary.chances.slice(0, maxDepth)
    const byDepth = [1, ...chances.map(({ chance }) => chance)]
    return { share, isReal, byDepth, measured: { ...summary, chances } }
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
    const firstHeight = this.#blocks.length === 0 ? this.#firstHeight : 0
    let next: BlockSummary | undefined = block
    while (next && !this.#indexes.has(next.id) && next.height >= firstHeight) {
      added.push(next)
      next = next.parent
    }
    for (const { height, id, parent, shownFields } of added.reverse()) {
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
        ...(shownFields && {
          shownFields: {
            ...shownFields,
            uncles: shownFields.uncles.map((one) => ({
              name: this.#nameOf(one.id),
              height: one.height,
            })),
          },
        }),
      })
    }
    return this.#indexes.get(block.id) as number
  }
}

/** The height from which a window needs the blocks, so that it has the base of every fork between these tips. */
function firstHeightOf(tips: readonly BlockSummary[]): number {
  const unique = (blocks: readonly BlockSummary[]) => [
    ...new Map(blocks.map((block) => [block.id, block])).values(),
  ]
  const highest = tips.reduce((most, { height }) => Math.max(most, height), 0)
  let blocks = unique(tips)
  let height = highest
  for (; blocks.length > 1 && height > 0; height -= 1) {
    const above = height
    blocks = unique(
      blocks.flatMap((block) => (block.height < above ? block : (block.parent ?? []))),
    )
  }
  return Math.min(height, highest - blocksBefore + 1)
}

function attackerOf({ byzantine, hashShares }: Miners): Pick<ReversalRisk, 'share' | 'isReal'> {
  const real = [...byzantine.keys()].reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
  return { share: real > 0 ? real : defaultShare, isReal: real > 0 }
}
