import type { Identifier } from '../../../bitcoin-rules/identifier.ts'
import type { Checker, Moment, NodeId, Output, Violation } from '../../../model/index.ts'
import type { NakamotoRecord } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { ownerNode } from '../node-owner.ts'

/** Fewer blocks than this say nothing about a miner. */
const minBlocks = 40
/** The minimum fraction of a miner's blocks in the best chain, relative to that fraction for all miners. */
const minPart = 1 / 3
/** A shorter chain says nothing about attackers. */
const minForAttackers = 100
/** A deeper reorg indicates a long partition, which says nothing about miners. */
const maxReorgDepth = 10

/**
 * Chain quality (Garay, Kiayias and Leonardos 2015): miners contribute blocks in proportion to their
 * work. This checks two rough bounds over the whole run:
 *
 * - Honest miners mined most of the blocks. The paper shows that attackers with a share β of the hash
 *   power get at most about β / (1 − β) of the blocks, which is half for β = 1/3. The coinbase
 *   identifies a block's miner once an honest node has the block.
 * - No honest miner is shut out: the fraction of its blocks in the best chain is at least a third of
 *   that fraction for all honest miners, unless there was a long partition.
 */
export class ChainQuality implements Checker<Nakamoto> {
  readonly property = 'chain quality'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly byzantine: ReadonlySet<NodeId>
  /** Cached, because every record needs it and reading a set's size costs a call. */
  private readonly hasAttackers: boolean
  private readonly miners = new Map<Identifier, NodeId>()
  /** Blocks that attackers found, as far as an honest node has them. */
  private readonly attackers = new Set<Identifier>()
  private deepest = 0

  constructor(byzantine: ReadonlySet<NodeId>) {
    this.byzantine = byzantine
    this.hasAttackers = byzantine.size > 0
  }

  recorded(_node: NodeId, record: unknown): void {
    if (this.hasAttackers) this.noteMiner(record as NakamotoRecord)
  }

  private noteMiner(known: NakamotoRecord): void {
    if (known.kind !== 'block') return
    const reward = known.block.transactions[0]?.outputs[0]
    if (reward !== undefined && this.byzantine.has(ownerNode(reward.lockingScript))) {
      this.attackers.add(known.block.id)
    }
  }

  output(node: NodeId, output: Output): void {
    if (output.kind === 'mined') this.miners.set(output.block, node)
    if (output.kind === 'adopted') this.deepest = Math.max(this.deepest, output.disconnected)
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    let best: Nakamoto | undefined
    for (const node of nodes.values()) {
      if (best === undefined || node.tip.chainWork > best.tip.chainWork) best = node
    }
    const chain = best?.activeChain ?? []
    this.countAttackers(chain, moment)
    if (this.deepest <= maxReorgDepth) this.compareMiners(new Set(chain), moment)
  }

  private countAttackers(chain: readonly Identifier[], moment: Moment): void {
    const height = chain.length - 1
    let count = 0
    for (const id of chain) if (this.attackers.has(id)) count += 1
    if (height < minForAttackers || count <= height / 2) return
    this.violation = {
      property: this.property,
      message: `of the ${height} blocks of the best chain ${count} are the attackers'`,
      nodes: [...this.byzantine],
      events: [moment.event],
    }
  }

  private compareMiners(kept: ReadonlySet<Identifier>, moment: Moment): void {
    const found = new Map<NodeId, { mined: number; kept: number }>()
    let keptOfAll = 0
    for (const [id, miner] of this.miners) {
      const count = found.get(miner) ?? { mined: 0, kept: 0 }
      count.mined += 1
      if (kept.has(id)) {
        count.kept += 1
        keptOfAll += 1
      }
      found.set(miner, count)
    }
    const share = keptOfAll / this.miners.size
    for (const [miner, count] of found) {
      if (count.mined < minBlocks || count.kept >= count.mined * share * minPart) continue
      const all = `${keptOfAll} of all ${this.miners.size}`
      this.violation ??= {
        property: this.property,
        message: `of the ${count.mined} blocks that node ${miner} found ${count.kept} are in the best chain, and of all ${all}`,
        nodes: [miner],
        events: [moment.event],
      }
    }
  }
}
