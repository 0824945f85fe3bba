import type {
  AnyNode,
  Micros,
  NodeId,
  Presentation,
  RelayedOrderSummary,
} from '@quorate/protocol-api'
import type { Plan } from '@quorate/simulator/experiments'
import { BallotRecorder } from './ballot-recorder.ts'
import { ChainRecorder, type Miners } from './chain-recorder.ts'
import type { FamilyRecording, RecordedOrder, RecordedPicture } from './family-recording.ts'
import { PictureRecorder } from './picture-recorder.ts'
import { VoteRecorder } from './vote-recorder.ts'

/** Records the optional parts of a presentation: votes, ballots, relayed orders, the tree of blocks and its picture. */
export class FamilyRecorder {
  readonly #presentation: Presentation
  readonly #votes: readonly VoteRecorder[] | undefined
  readonly #relayedOrders: readonly RelayedOrderRecorder[] | undefined
  readonly #ballots: BallotRecorder | undefined
  readonly #chain: ChainRecorder | undefined
  readonly #pictures: readonly PictureRecorder[]
  readonly #stakes: readonly number[] | undefined

  constructor(plan: Miners & Pick<Plan, 'nodes' | 'stakes'>, presentation: Presentation) {
    const nodes = Array.from({ length: plan.nodes })
    this.#presentation = presentation
    this.#votes = presentation.votes && nodes.map(() => new VoteRecorder())
    this.#relayedOrders = presentation.relayedOrders && nodes.map(() => new RelayedOrderRecorder())
    this.#ballots = presentation.ballot && new BallotRecorder()
    this.#chain = presentation.chain && new ChainRecorder(plan, presentation)
    this.#pictures = presentation.picture ? nodes.map(() => new PictureRecorder()) : []
    this.#stakes = plan.stakes
  }

  /** Starts a new window. */
  begin(atMicros: Micros): void {
    for (const votes of this.#votes ?? []) votes.begin(atMicros)
    for (const relayedOrders of this.#relayedOrders ?? []) relayedOrders.begin(atMicros)
    this.#chain?.begin(atMicros)
    for (const picture of this.#pictures) picture.begin(atMicros)
  }

  /** Records what has changed in a node that is up. */
  observe(id: NodeId, node: AnyNode, atMicros: Micros): void {
    const { ballot, chain, picture, relayedOrders, votes } = this.#presentation
    if (votes) this.#votes?.[id]?.observe(votes(node), atMicros)
    if (relayedOrders) this.#relayedOrders?.[id]?.observe(relayedOrders(node), atMicros)
    if (ballot) this.#ballots?.observe(id, ballot(node), atMicros)
    if (chain) this.#chain?.observe(id, node, chain(node), atMicros)
    if (picture) this.#pictures[id]?.observe(picture.items(node), atMicros)
  }

  get recorded(): FamilyRecording {
    const { picture } = this.#presentation
    return {
      votes: this.#votes?.map(({ recorded }) => recorded),
      relayedOrders: this.#relayedOrders?.map(({ recorded }) => recorded),
      ballots: this.#ballots?.recorded,
      chain: this.#chain?.recorded,
      picture: picture && {
        kind: picture.kind,
        changes: this.#pictures.map(({ recorded }) => recorded),
        stakes: this.#stakes,
        ...(picture.kind === 'slots' && this.#blockNames()),
      },
    }
  }

  #blockNames(): Pick<RecordedPicture, 'blockNames'> {
    const { blockName } = this.#presentation
    if (!blockName) return {}
    const changes = this.#pictures.flatMap(({ recorded }) => recorded)
    const keys = new Set(
      changes.flatMap(({ key, item }) =>
        item && 'kind' in item && item.kind === 'block' ? key : [],
      ),
    )
    return { blockNames: Object.fromEntries([...keys].map((key) => [key, blockName(key)])) }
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
