import type { AnyNodeClass, NodeId, RequestId } from '@quorate/protocol-api'
import type { Raft } from '@quorate/protocols/raft/raft'
import type { RaftCommand, RaftMessage } from '@quorate/protocols/raft/raft.messages'
import type { Deployment } from './deployment.ts'

/** Clients number their requests from 1, so all of them ignore the reply to this one. */
const operatorRequest: RequestId = { client: 0, sequence: 0 }

/** Adds to Raft's class what a deployment does around the protocol. Any other deployment keeps its class. */
export function deployedNodeClass(node: AnyNodeClass, deployment: Deployment): AnyNodeClass {
  const { roleOfNode, readFrom } = deployment
  const led = roleOfNode.includes('witness') ? withWitnesses(node, deployment) : node
  return readFrom === 'nearest' ? withStaleReads(led) : led
}

/**
 * Raft cannot bar a voter from elections: a witness may be the only survivor that has a committed entry. So an
 * elected witness transfers the leadership to the first voter that answers it, and tries again if that fails.
 */
function withWitnesses(node: AnyNodeClass, { roleOfNode }: Deployment): AnyNodeClass {
  return class extends (node as typeof Raft) {
    override receive(from: NodeId, message: RaftMessage): void {
      super.receive(from, message)
      if (this.role !== 'leader' || roleOfNode[this.host.self] !== 'witness') return
      const isAnswer = message.kind === 'appendEntriesAccepted' && message.term === this.currentTerm
      if (isAnswer && roleOfNode[from] === 'voter' && this.transfer === undefined)
        this.propose({ kind: 'transfer', to: from }, operatorRequest)
    }
  }
}

/** Like a real node that is asked for a stale read, a replica answers from its own copy, without the protocol. */
function withStaleReads(node: AnyNodeClass): AnyNodeClass {
  return class extends (node as typeof Raft) {
    override propose(command: RaftCommand, request: RequestId): void {
      if (command.kind !== 'read') return super.propose(command, request)
      const result = this.host.application.query(command.body)
      this.host.replyEagerly(request, { kind: 'done', result })
    }
  }
}
