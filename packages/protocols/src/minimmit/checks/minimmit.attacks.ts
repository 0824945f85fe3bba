import type { Attack } from '@quorate/protocol-api'
import { conflictingBlock, replicaAttacks } from '../../simplex/checks/replica.attacks.ts'
import type { Block } from '../../simplex/replica/messages.ts'
import type { Replica } from '../../simplex/replica/replica.ts'
import { Minimmit } from '../minimmit.ts'

/**
 * Gives each of two blocks to M − 1 nodes, and none to the rest. With n = 5f + 1, neither block nor `nullify`
 * can then reach M without the nodes that have voted.
 */
class SplitsVotes extends Minimmit {
  override sendBlock(block: Block): void {
    this.record({ kind: 'block', block })
    const blocks = [block, conflictingBlock(this, block)]
    for (const [index, to] of this.host.peers.entries()) {
      const own = blocks[Math.floor(index / (this.smallQuorum - 1))]
      if (own !== undefined) this.host.send(to, { kind: 'propose', block: own })
    }
  }

  override sign(): void {}
}

export const minimmitAttacks: readonly Attack<Replica>[] = [
  {
    name: 'splits-votes',
    what: 'a leader gives each of two blocks to 2f nodes and never votes, so that its view ends only if voters send nullify',
    node: SplitsVotes,
    inChaos: true,
  },
  ...replicaAttacks(Minimmit),
]
