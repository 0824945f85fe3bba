import type { AnyNode, Micros, NodeId, Presentation, RelayedOrderSummary } from '../model/index.ts'
import { BallotRecorder } from './ballot-recorder.ts'
import { ChainRecorder, type Miners } from './chain-recorder.ts'
import type { FamilyRecording, RecordedOrder } from './family-recording.ts'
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

/** Records the relayed orders that one node receives. */
class RelayedOrderRecorder {
  recorded: RecordedOrder[] = []
  readonly #known = new Map<string, RelayedOrderSummary>()

  /** Starts a new window with all the orders received so far. */
  begin(atMicros: Micros): void {
    this.recorded = [...this.#known.values()].map((summary) => ({ atMicros, ...summary }))
  }

  observe(summaries: readonly RelayedOrderSummary[], atMicros: Micros): void {
    for (const summary of summaries) {
      // With signed messages, different orders can arrive along the same path.
      const key = `${summary.path.join()} ${summary.path.length === 1 ? summary.said : ''}`
      const known = this.#known.get(key)
      if (known?.said === summary.said && known?.taken === summary.taken) continue
      this.#known.set(key, summary)
      this.recorded.push({ atMicros, ...summary })
    }
  }
}
