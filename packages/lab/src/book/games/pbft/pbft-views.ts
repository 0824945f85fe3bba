import type { AnyNodeClass, NodeId } from '@quorate/protocol-api'
import { newViewContent } from '@quorate/protocols/pbft/new-view-content'
import type { Pbft } from '@quorate/protocols/pbft/pbft'
import { NewView, ViewChange } from '@quorate/protocols/pbft/pbft.messages'
import { type Value, values } from '../../kit/values.ts'
import { requestFor } from '../bft/client-requests.ts'
import { PbftReplicas, type Phase, sequence } from './pbft-replicas.ts'

/** Every node is the primary once. */
export const lastView = 3

/**
 * PBFT replicas that the reader leads through views. The moves are `A2` and `B2` (a client's request to a
 * correct primary, or the Byzantine primary's proposal to a backup), the deliveries `propose2`, `prepare2` and
 * `commit2`, `timeout` for all replicas at once, and `request2`, which delivers a view-change message.
 */
export class PbftViews extends PbftReplicas {
  /** The Byzantine replica, if there is one. It signs whatever a correct replica has accepted. */
  readonly reader: NodeId | undefined
  view = 0
  /** By replica, its request for the current view. */
  requests: readonly ViewChange[] = []
  /** Whose requests the primary has received. */
  heard: NodeId[] = []
  /** The proposal of the reader that each replica has refused in this view. */
  readonly refused = new Map<NodeId, Value>()
  readonly #supported = new Set<NodeId>()

  constructor(nodeClass: AnyNodeClass<Pbft>, reader: NodeId | undefined) {
    super(nodeClass, reader === undefined ? [] : [reader])
    this.reader = reader
  }

  get primary(): NodeId {
    return this.cluster.node(0).primaryOf(this.view)
  }

  get quorum(): number {
    return this.cluster.node(0).quorum
  }

  get isChanging(): boolean {
    return this.view > 0 && this.heard.length < this.quorum
  }

  /** The value that the primary has to propose again, given the requests that it has received. */
  get required(): Value | undefined {
    const [digest] = newViewContent(this.#heardRequests).digests
    return digest && this.valueWith(digest)
  }

  get #heardRequests(): ViewChange[] {
    return this.requests.filter(({ replica }) => this.heard.includes(replica))
  }

  /** The senders of the votes for a replica's proposal that have yet to reach it. */
  inFlightTo(id: NodeId, phase: Phase): NodeId[] {
    return this.cluster.inFlight.flatMap(({ from, to, message }) =>
      to === id && message.kind === phase && this.valueWith(message.digest) === this.proposalAt(id)
        ? [from]
        : [],
    )
  }

  moves(): string[] {
    if (this.isChanging)
      return this.cluster.nodes.filter((id) => !this.heard.includes(id)).map((id) => `request${id}`)
    const moves = this.correct.flatMap((id) => this.#verbsAt(id).map((verb) => `${verb}${id}`))
    return this.view < lastView ? [...moves, 'timeout'] : moves
  }

  #verbsAt(id: NodeId): string[] {
    if (this.proposalAt(id) !== undefined) {
      const phase = this.isPrepared(id) ? 'commit' : 'prepare'
      const isDone = phase === 'commit' && this.executedBy(id) !== undefined
      return isDone || this.inFlightTo(id, phase).length === 0 ? [] : [phase]
    }
    if (this.primary === this.reader) return values.filter((one) => one !== this.refused.get(id))
    if (this.primary === id) return values.filter((value) => value !== this.executedBy(id))
    return this.proposalAt(this.primary) === undefined ? [] : ['propose']
  }

  play(move: string): void {
    const [verb, id] = [move.slice(0, -1), Number(move.at(-1))]
    if (move === 'timeout') this.#timeOut()
    else if (verb === 'request') this.#hear(id)
    else if (verb === 'propose') this.#deliver(id, 'newView', 'prePrepare')
    else if (verb === 'prepare' || verb === 'commit') this.#deliver(id, verb)
    else if (this.primary === this.reader) this.#propose(id, verb as Value)
    else this.#ask(verb as Value)
    for (const other of this.correct) this.#support(other)
  }

  #deliver(id: NodeId, ...kinds: string[]): void {
    this.cluster.deliverAll(({ to, message }) => to === id && kinds.includes(message.kind))
  }

  #ask(value: Value): void {
    const request = requestFor(this.cluster.signatures, value)
    this.cluster.propose(this.primary, { kind: 'request', ...request }, request)
  }

  #timeOut(): void {
    const { cluster } = this
    this.view += 1
    for (const id of this.correct) cluster.step(id, (node) => node.timeout('viewChange'))
    cluster.drop()
    this.requests = cluster.nodes.map((id) =>
      id === this.reader
        ? this.#emptyRequest(id)
        : (cluster.node(id).viewChanges[id] as ViewChange),
    )
    this.heard = [this.primary]
    this.refused.clear()
    this.#supported.clear()
  }

  /** The reader cannot forge a certificate, but can claim to have none. */
  #emptyRequest(replica: NodeId): ViewChange {
    const content = { view: this.view, stable: undefined, prepared: [] }
    const signature = this.sign(replica, { kind: 'viewChange', ...content })
    return ViewChange({ ...content, replica, signature })
  }

  #hear(from: NodeId): void {
    this.heard.push(from)
    const viewChange = this.requests[from] as ViewChange
    this.cluster.hand({ from, to: this.primary, message: { kind: 'viewChange', viewChange } })
  }

  #propose(to: NodeId, value: Value): void {
    const { primary, view } = this
    const prePrepares = this.required ? [this.prePrepare(primary, view, value)] : []
    const content = { view, viewChanges: this.#heardRequests, prePrepares }
    const signature = this.sign(primary, { kind: 'newView', ...content })
    this.cluster.sent(primary, to, { kind: 'newView', newView: NewView({ ...content, signature }) })
    this.sendProposal(primary, to, view, value)
    this.#deliver(to, 'newView', 'prePrepare')
    if (this.proposalAt(to) === undefined) this.refused.set(to, value)
  }

  #support(id: NodeId): void {
    const { reader, primary, view } = this
    const value = this.proposalAt(id)
    if (value === undefined || this.#supported.has(id)) return
    this.#supported.add(id)
    // A new view names the command only by its digest, and a replica that lacks it fetches it from a peer.
    const message = { kind: 'batch', sequence, batch: this.batchOf(value) } as const
    this.cluster.hand({ from: (id + 1) % this.cluster.nodes.length, to: id, message })
    if (reader === undefined) return
    if (reader !== primary) this.sendVote(reader, id, 'prepare', view, value)
    this.sendVote(reader, id, 'commit', view, value)
  }
}
