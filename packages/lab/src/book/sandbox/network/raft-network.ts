import { type AnyNodeClass, type NodeId, parameterValues } from '@quorate/protocol-api'
import { Raft } from '@quorate/protocols/raft/raft'
import {
  Entry,
  type Message,
  type RaftCommand,
  type RaftMessage,
} from '@quorate/protocols/raft/raft.messages'
import { raftParameters } from '@quorate/protocols/raft/raft.parameters'
import type { Request } from '@quorate/state-machines/signed-request'
import { sides } from './actions.ts'
import { type LeaderAttack, LogNetwork } from './log-network.ts'
import { clients, type RunOptions } from './sandbox-network.ts'

export class RaftNetwork extends LogNetwork<Raft> {
  constructor(options: RunOptions) {
    const parameters = parameterValues(raftParameters, {})
    const protocol = { name: 'raft', shape: 'log' } as const
    super({ ...options, protocol, node: Raft, parameters, hashesPerSecond: [] })
    // A real node saves its commit index too. Without it, a restarted node would show no payment until it has a leader.
    for (const host of this.simulator.hosts) {
      const saveCommitIndex = (savedCommitIndex: number) =>
        Object.assign(host, { savedCommitIndex })
      Object.assign(host, { saveCommitIndex, savedCommitIndex: 0 })
    }
    this.start()
  }

  protected commandOf({ body }: Request): RaftCommand {
    return { kind: 'write', body }
  }

  protected isLeader(node: Raft): boolean {
    return node.role === 'leader'
  }

  protected receiversFor({ leader }: Raft): readonly NodeId[] {
    return leader === undefined ? [] : [leader]
  }

  protected isWaiting(client: number, node: Raft): boolean {
    return node.log.some((entry) => clientOf(entry) === client)
  }

  protected lyingLeader(attack: LeaderAttack): AnyNodeClass {
    return lyingRaftLeader(attack)
  }
}

function clientOf({ content }: Entry): number | undefined {
  return content.kind === 'write' ? content.request.client : undefined
}

function isPayment(entry: Entry): boolean {
  const client = clientOf(entry)
  return client === clients.A || client === clients.B
}

/**
 * Sam's node takes the lead, and pays Ann unless its log has a payment already. It sends the right side the other
 * payment in place of the first. Raft compares entries only by index and term, so no follower notices.
 */
function lyingRaftLeader(attack: LeaderAttack): AnyNodeClass {
  return class extends Raft {
    /** Voters believe a candidate who claims that the leader has handed over to it. */
    override receive(from: NodeId, message: RaftMessage): void {
      super.receive(from, message)
      const isUpToDate = this.lastTerm === this.currentTerm && this.commitIndex === this.lastIndex
      if (message.kind === 'appendEntries' && from === this.leader && isUpToDate)
        this.startElection(true)
    }

    override afterCommit(): void {
      super.afterCommit()
      if (this.role !== 'leader' || this.log.some(isPayment)) return
      const { client, sequence, body } = attack.payments.A
      this.propose({ kind: 'write', body }, { client, sequence })
    }

    override sendEntries(to: NodeId, message: Message<'appendEntries'>): void {
      const isForged = sides.right.includes(to) && message.entries.some(isPayment)
      const first = isForged ? this.log.find(isPayment) : undefined
      const entries = message.entries.map((entry) => (entry === first ? this.forge(entry) : entry))
      super.sendEntries(to, { ...message, entries })
    }

    private forge(entry: Entry): Entry {
      attack.hasLied = true
      const { client, sequence, body } = attack.payments[clientOf(entry) === clients.A ? 'B' : 'A']
      const content = { kind: 'write', request: { client, sequence }, body } as const
      return Entry({ term: entry.term, content })
    }
  }
}
