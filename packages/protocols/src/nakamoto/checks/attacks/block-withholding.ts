import { foundBlock } from '../../mining.ts'
import { Nakamoto } from '../../nakamoto.ts'

/**
 * Block withholding (Rosenfeld, "Analysis of Bitcoin Pooled Mining Reward Systems", 2011, section 6.2;
 * Eyal, "The Miner's Dilemma", 2015). A member of a mining pool is paid for the shares that it submits,
 * and discards the full solutions.
 *
 * Only the effect on the chain is modelled: this node mines, and never publishes a block. Pools, shares
 * and payouts are not part of the protocol. To find the pool's loss, divide the blocks of its other
 * members by the hash power of all members.
 */
export class BlockWithholding extends Nakamoto {
  override mined(bytes: Uint8Array): void {
    const block = foundBlock(this, bytes)
    if (block === undefined) return
    const height = this.tip.height + 1
    this.host.output({ kind: 'mined', block: block.id, height })
    this.mineOn(this.tip)
  }
}
