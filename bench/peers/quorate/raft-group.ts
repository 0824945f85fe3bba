import { parameterValues } from '@quorate/protocol-api'
import type { AnyNode, Host, NodeId } from 'quorate'
import { variantNamed } from 'quorate/protocols'

const nodes: readonly NodeId[] = [0, 1, 2]
const noBytes = new Uint8Array(0)

interface Stored {
  readonly kind: string
  readonly entries?: readonly unknown[]
}

interface Sent {
  readonly from: NodeId
  readonly message: unknown
}

/**
 * Three nodes of Raft's own class in memory, with no network, clock or checker. They take turns. In its
 * turn a node receives all that was sent to it, and then its new records are durable. So no message
 * arrives before the records ahead of it are stored. Storage is a list of entries, like etcd's
 * MemoryStorage, which each snapshot empties. Messages and entries are passed by reference.
 */
export class RaftGroup {
  readonly members: Member[] = []
  readonly leader: AnyNode

  constructor() {
    for (const self of nodes) this.members.push(new Member(self, this.members))
    for (const { node } of this.members) node.start()
    this.leader = (this.members[0] as Member).node
    while ((this.leader as unknown as { readonly role: string }).role !== 'leader') {
      this.leader.timeout('election')
      this.settle()
    }
  }

  /** Gives the nodes turns until none has anything to do. */
  settle(): void {
    for (let isBusy = true; isBusy; ) {
      isBusy = false
      for (const member of this.members) if (member.takeTurn()) isBusy = true
    }
  }
}

/** A state machine that only counts, so that Raft alone is measured. */
class ByteCounter {
  appliedBytes = 0

  apply(command: Uint8Array): Uint8Array {
    this.appliedBytes += command.length
    return noBytes
  }

  readonly query = refuse
  readonly restore = refuse
  readonly undo = refuse
  readonly snapshot = (): Uint8Array => noBytes
  forgetUndo(): void {}
}

/** One node, and its host. */
class Member implements Host<unknown, Stored, string> {
  readonly self: NodeId
  readonly nodes = nodes
  readonly peers: readonly NodeId[]
  readonly application = new ByteCounter()
  readonly arena = new Map<string, unknown>()
  readonly node: AnyNode
  private readonly members: readonly Member[]
  private readonly inbox: Sent[] = []
  private unread = 0
  private storage: unknown[] = []
  private persisted = 0
  private durable = 0

  constructor(self: NodeId, members: readonly Member[]) {
    this.self = self
    this.peers = nodes.filter((node) => node !== self)
    this.members = members
    const { node: Raft } = variantNamed('raft')
    this.node = new Raft(this, parameterValues(Raft.schema.parameters) as never)
  }

  /** Returns whether there was anything to do. */
  takeTurn(): boolean {
    if (this.unread === 0 && this.durable === this.persisted) return false
    for (let i = 0; i < this.unread; i += 1) {
      const { from, message } = this.inbox[i] as Sent
      this.node.receive(from, message)
    }
    this.unread = 0
    while (this.durable < this.persisted) {
      this.durable = this.persisted
      this.node.durable(this.durable)
    }
    return true
  }

  send(to: NodeId, message: unknown): void {
    const member = this.members[to] as Member
    member.inbox[member.unread++] = { from: this.self, message }
  }

  sendEagerly(to: NodeId, message: unknown): void {
    this.send(to, message)
  }

  persist(record: Stored): number {
    if (record.kind === 'snapshot') this.storage = []
    if (record.entries) for (const entry of record.entries) this.storage.push(entry)
    else this.storage.push(record)
    return ++this.persisted
  }

  readonly now = (): number => 0
  readonly random = (): number => 0.5
  readonly sign = refuse
  readonly verify = refuse
  readonly hash = refuse
  readonly mine = refuse
  readonly stopMining = refuse
  readonly verifyWork = refuse
  setTimer(): void {}
  cancelTimer(): void {}
  output(): void {}
  reply(): void {}
  replyEagerly(): void {}
}

function refuse(): never {
  throw new Error('Raft does not need this to replicate writes')
}
