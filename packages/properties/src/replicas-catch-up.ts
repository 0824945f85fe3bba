import { secondsText } from '@quorate/primitives/quantity'
import type {
  AnyNode,
  Checker,
  CheckerContext,
  Micros,
  Moment,
  NodeId,
  Violation,
} from '@quorate/protocol-api'

/** Describes how a protocol's replicas catch up. */
export interface CatchUp<N extends AnyNode> {
  /** The position in the log up to which the replica has executed. */
  executed(node: N): number
  /** A value that changes whenever a state transfer to the replica advances. */
  transferred(node: N): unknown
  /** The longest time for which a lagging replica may make no progress. */
  readonly allowedMicros: Micros
}

interface Replica {
  readonly node: NodeId
  readonly executed: number
  readonly transferred: unknown
  /** Since when it has been behind without progress; undefined if it is not behind. */
  stalledSince: Micros | undefined
  /** The time and the event of its latest step. */
  timeMicros: Micros
  event: number
}

/**
 * Once the faults are over, a correct replica that is behind another one keeps making progress.
 * Clients do not notice one that is stuck, because a quorum serves them without it. The bound is on
 * each stall, since the time to catch up in full depends on the backlog and the load.
 *
 * Every log has this property with the general bound of liveness (`LaggingReplicas`). A protocol adds this checker to
 * demand a far shorter bound, which needs a view of its state transfers.
 */
export class ReplicasCatchUp<N extends AnyNode> implements Checker<N> {
  readonly property = 'replicas catch up'
  readonly kind = 'liveness'
  violation: Violation | undefined
  private readonly context: Pick<CheckerContext, 'settledMicros'>
  private readonly catchUp: CatchUp<N>
  /** The replicas that are up. */
  private readonly replicas: (Replica | undefined)[] = []
  /** The furthest position that any of them has executed. */
  private furthest = 0
  private readonly longStalls: Replica[] = []

  constructor(context: Pick<CheckerContext, 'settledMicros'>, catchUp: CatchUp<N>) {
    this.context = context
    this.catchUp = catchUp
  }

  stepped(id: NodeId, node: N, { timeMicros, event }: Moment): void {
    const executed = this.catchUp.executed(node)
    const transferred = this.catchUp.transferred(node)
    let replica = this.replicas[id]
    if (replica?.executed !== executed || replica.transferred !== transferred) {
      this.endStall(replica)
      replica = { node: id, executed, transferred, stalledSince: undefined, timeMicros, event }
      this.replicas[id] = replica
      this.furthest = Math.max(this.furthest, executed)
    }
    replica.timeMicros = timeMicros
    replica.event = event
    if (executed < this.furthest) replica.stalledSince ??= timeMicros
    else replica.stalledSince = undefined
  }

  crashed(id: NodeId): void {
    this.replicas[id] = undefined
    this.furthest = this.replicas.reduce((most, up) => Math.max(most, up?.executed ?? 0), 0)
  }

  finished(): void {
    for (const replica of this.replicas) this.endStall(replica)
    const settled = this.context.settledMicros ?? 0
    for (const { node, executed, stalledSince = 0, timeMicros, event } of this.longStalls) {
      const micros = timeMicros - Math.max(stalledSince, settled)
      if (micros <= this.catchUp.allowedMicros) continue
      this.violation ??= {
        property: this.property,
        message: `node ${node} was behind, and stayed at position ${executed} for ${secondsText(micros, { decimals: 2 })} once the faults were over`,
        nodes: [node],
        events: [event],
      }
    }
  }

  private endStall(replica: Replica | undefined): void {
    if (replica?.stalledSince === undefined) return
    if (replica.timeMicros - replica.stalledSince > this.catchUp.allowedMicros)
      this.longStalls.push(replica)
  }
}
