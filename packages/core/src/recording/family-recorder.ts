import type { AnyNode, Micros, NodeId, Presentation } from '../model/index.ts'
import { BallotRecorder } from './ballot-recorder.ts'
import { ChainRecorder, type Miners } from './chain-recorder.ts'
import type { FamilyRecording } from './family-recording.ts'
import { RelayedOrderRecorder } from './relayed-order-recorder.ts'
import { VoteRecorder } from './vote-recorder.ts'

/** Records the optional parts of a presentation: votes, ballots, relayed orders and the tree of blocks. */
export class FamilyRecorder {
  readonly #presentation: Presentation
  readonly #votes: readonly VoteRecorder[] | undefined
  readonly #relayedOrders: readonly RelayedOrderRecorder[] | undefined
  readonly #ballots: BallotRecorder | undefined
  readonly #chain: ChainRecorder | undefined

  constructor(plan: Miners & { readonly nodes: number }, presentation: Presentation) {
    const nodes = Array.from({ length: plan.nodes })
    this.#presentation = presentation
    this.#votes = presentation.votes && nodes.map(() => new VoteRecorder())
    this.#relayedOrders = presentation.relayedOrders && nodes.map(() => new RelayedOrderRecorder())
    this.#ballots = presentation.ballot && new BallotRecorder()
    this.#chain =
      presentation.chain && new ChainRecorder(plan, presentation.blockName ?? ((id) => id))
  }

  /** Starts a new window. */
  begin(atMicros: Micros): void {
    for (const votes of this.#votes ?? []) votes.begin(atMicros)
    for (const relayedOrders of this.#relayedOrders ?? []) relayedOrders.begin(atMicros)
    this.#chain?.begin(atMicros)
  }

  /** Records what has changed in a node that is up. */
  observe(id: NodeId, node: AnyNode, atMicros: Micros): void {
    const { ballot, chain, relayedOrders, votes } = this.#presentation
    if (votes) this.#votes?.[id]?.observe(votes(node), atMicros)
    if (relayedOrders) this.#relayedOrders?.[id]?.observe(relayedOrders(node), atMicros)
    if (ballot) this.#ballots?.observe(id, ballot(node), atMicros)
    if (chain) this.#chain?.observe(id, chain(node), atMicros)
  }

  get recorded(): FamilyRecording {
    return {
      votes: this.#votes?.map(({ recorded }) => recorded),
      relayedOrders: this.#relayedOrders?.map(({ recorded }) => recorded),
      ballots: this.#ballots?.recorded,
      chain: this.#chain?.recorded,
    }
  }
}
