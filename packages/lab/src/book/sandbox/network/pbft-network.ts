import { type AnyNodeClass, type NodeId, parameterValues } from '@quorate/protocol-api'
import { Pbft } from '@quorate/protocols/pbft/pbft'
import { Batch, type PbftCommand } from '@quorate/protocols/pbft/pbft.messages'
import { pbftParameters } from '@quorate/protocols/pbft/pbft.parameters'
import type { Request } from '@quorate/state-machines/signed-request'
import { members, sides } from './actions.ts'
import { bankOf } from './bank.ts'
import { type LeaderAttack, LogNetwork } from './log-network.ts'
import type { RunOptions } from './sandbox-network.ts'

const parameters = parameterValues(pbftParameters, {
  // A view change repeats every batch since the last checkpoint, so frequent checkpoints keep long runs quick.
  checkpointInterval: 4,
  logWindow: 16,
  // A doubled timeout could outlast an action, and a bank that is only slow would then count as stopped.
  longestTimeoutMs: pbftParameters.viewChangeTimeoutMs.initial,
})

export class PbftNetwork extends LogNetwork<Pbft> {
  constructor(options: RunOptions) {
    const protocol = { name: 'pbft', shape: 'log' } as const
    super({ ...options, protocol, node: Pbft, parameters, hashesPerSecond: [] })
    this.start()
  }

  protected commandOf({ body, signature }: Request): PbftCommand {
    return { kind: 'request', body, signature }
  }

  protected isLeader(node: Pbft): boolean {
    return node.isPrimary && !node.changing
  }

  protected receiversFor(): readonly NodeId[] {
    return members
  }

  protected isWaiting(client: number, node: Pbft): boolean {
    return node.requests.has(client)
  }

  protected lyingLeader(attack: LeaderAttack): AnyNodeClass {
    return lyingPrimary(attack)
  }
}

/**
 * While Sam still has his money, his node proposes Ann's payment to the left side and Ben's to the right, under one
 * sequence number, and signs a commit for each. It cannot take the lead, because PBFT's primaries take turns.
 */
function lyingPrimary(attack: LeaderAttack): AnyNodeClass {
  return class extends Pbft {
    override prePrepareBatch(honestBatch: Batch): void {
      if (bankOf(this).balances.Sam === 0) return super.prePrepareBatch(honestBatch)
      attack.hasLied = true
      this.assigned += 1
      const { view, assigned: sequence } = this
      for (const to of this.host.peers) {
        const request = attack.payments[sides.left.includes(to) ? 'A' : 'B']
        const batch = Batch({ requests: [request] })
        const digest = this.digestOf(Batch, batch)
        const prePrepare = this.signPrePrepare(view, sequence, digest)
        const commit = { kind: 'commit', view, sequence, digest } as const
        this.host.send(to, { kind: 'request', request })
        this.host.send(to, { kind: 'prePrepare', prePrepare, batch })
        this.host.send(to, { ...commit, signature: this.sign(commit) })
      }
    }
  }
}
