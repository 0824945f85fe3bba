import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import type { NakamotoRecord } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { ownerNode } from '../node-owner.ts'

/** A miner with fewer blocks than this is not checked, because the sample is too small. */
const minBlocks = 40
/** The minimum fraction of a miner's blocks in the best chain, relative to that fraction for all miners. */
const minRelativeShare = 1 / 3
/** The attackers' share is not checked in a shorter chain, because the sample is too small. */
const minChainLength = 100
/** A deeper reorg indicates a long partition, in which honest miners lose blocks legitimately. */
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
  examined = examined(0, 'block')
  private readonly byzantine: ReadonlySet<NodeId>
  /** Cached, because every record needs it and reading a set's size costs a call. */
  private readonly hasAttackers: boolean
  private readonly miners = new Map<Identifier, NodeId>()
  /** The blocks mined by attackers that have reached an honest node. */
  private readonly attackerBlocks = new Set<Identifier>()
  private deepestReorg = 0

  constructor(byzantine: ReadonlySet<NodeId>) {
    this.byzantine = byzantine
    this.hasAttackers = byzantine.size > 0
  }

  recorded(_node: NodeId, record: unknown): void {
    if (this.hasAttackers) this.recordMiner(record as NakamotoRecord)
  }

  private recordMiner(record: NakamotoRecord): void {
    if (record.kind !== 'block') return
    const reward = record.block.transactions[0]?.outputs[0]
    if (reward !== undefined && this.byzantine.has(ownerNode(reward.lockingScript))) {
      this.attackerBlocks.add(record.block.id)
    }
  }

  output(node: NodeId, output: Output): void {
    if (output.kind === 'mined') this.miners.set(output.block, node)
    if (output.kind === 'adopted')
      this.deepestReorg = Math.max(this.deepestReorg, output.disconnected)
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    let best: Nakamoto | undefined
    for (const node of nodes.values()) {
      if (best === undefined || node.tip.chainWork > best.tip.chainWork) best = node
    }
    const chain = best?.activeChain ?? []
    this.examined = examined(Math.max(0, chain.length - 1), 'block')
    this.countAttackers(chain, moment)
    if (this.deepestReorg <= maxReorgDepth) this.compareMiners(new Set(chain), moment)
  }

  private countAttackers(chain: readonly Identifier[], moment: Moment): void {
    const height = chain.length - 1
    let count = 0
    for (const id of chain) if (this.attackerBlocks.has(id)) count += 1
    if (height < minChainLength || count <= height / 2) return
    this.violation = {
      property: this.property,
      message: `of the ${height} blocks of the best chain ${count} are the attackers'`,
      nodes: [...this.byzantine],
      events: [moment.event],
    }
  }

  private compareMiners(kept: ReadonlySet<Identifier>, moment: Moment): void {
    const found = new Map<NodeId, { mined: number; kept: number }>()
    let totalKept = 0
    for (const [id, miner] of this.miners) {
      const count = found.get(miner) ?? { mined: 0, kept: 0 }
      count.mined += 1
      if (kept.has(id)) {
        count.kept += 1
        totalKept += 1
      }
      found.set(miner, count)
    }
    const share = totalKept / this.miners.size
    for (const [miner, count] of found) {
      if (count.mined < minBlocks || count.kept >= count.mined * share * minRelativeShare) continue
      const all = `${totalKept} of ${this.miners.size}`
      this.violation ??= {
        property: this.property,
        message: `only ${count.kept} of node ${miner}’s ${count.mined} blocks are in the best chain, compared with ${all} overall`,
        nodes: [miner],
        events: [moment.event],
      }
    }
  }
}
