import { Block } from '@quorate/bitcoin-rules/block'
import type { BlockEntry } from '../../block-index.ts'
import { Nakamoto } from '../../nakamoto.ts'

/**
 * Relays blocks with their last transactions repeated, where that leaves the merkle root unchanged
 * (CVE-2012-2459). It sends them unsolicited, so that peers see the mutated copy before the original.
 */
export class MutatedBlocks extends Nakamoto {
  override announce(tip: BlockEntry, fork: BlockEntry): void {
    const copy = mutatedCopy(this.blockOf(tip.id) as Block)
    if (copy === undefined) return super.announce(tip, fork)
    for (const to of this.host.peers) {
      this.host.sendEagerly(to, { kind: 'block', block: copy, padding: this.parameters.blockBytes })
    }
  }
}

/**
 * A copy of the block with the same hash and merkle root but different contents; undefined if there is
 * none. A level of odd width repeats its last hash, so the copy repeats the transactions under that
 * hash.
 */
export function mutatedCopy(block: Block): Block | undefined {
  const { header, transactions } = block
  let width = transactions.length
  let under = 1
  while (width > 1 && width % 2 === 0) {
    width /= 2
    under *= 2
  }
  if (width === 1) return undefined
  return new Block(header, [...transactions, ...transactions.slice(-under)])
}
