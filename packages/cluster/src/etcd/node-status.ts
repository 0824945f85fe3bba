import type { NodeId } from '@quorate/core/model'
import type { ProcessHost } from '../host/process-host.ts'

/** The same facts, as Raft and as Multi-Paxos name them. */
type LogNode = { readonly role: string; readonly leader: NodeId | undefined } & (
  | { readonly currentTerm: number; readonly lastApplied: number }
  | { readonly promised: number; readonly executedSlot: number }
)

/** Where a node stands in its protocol now. */
export class LiveStatus {
  readonly self: NodeId
  readonly #node: LogNode

  constructor(host: ProcessHost) {
    this.self = host.self
    this.#node = host.node as unknown as LogNode
  }

  get isLeader(): boolean {
    return this.#node.role === 'leader'
  }

  get leader(): NodeId | undefined {
    return this.isLeader ? this.self : this.#node.leader
  }

  /** The term, or the ballot. */
  get term(): number {
    return 'currentTerm' in this.#node ? this.#node.currentTerm : this.#node.promised
  }

  /** The index of the last entry that the store has seen. */
  get applied(): number {
    return 'lastApplied' in this.#node ? this.#node.lastApplied : this.#node.executedSlot
  }
}
