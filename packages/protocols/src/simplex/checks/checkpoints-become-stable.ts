import type {
  Checker,
  CheckerContext,
  Micros,
  Moment,
  NodeId,
  Violation,
} from '@quorate/protocol-api'
import type { ReplicaRecord } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'

/** A checkpoint may fail, because nodes keep only each other's latest signature. This many in a row may not. */
const maxFailedCheckpoints = 4

/** Once the faults are over, checkpoints become stable. Otherwise memory and disk use grow, and no client notices. */
export class CheckpointsBecomeStable implements Checker<Replica> {
  readonly property = 'checkpoints become stable'
  readonly kind = 'liveness'
  violation: Violation | undefined
  private readonly context: CheckerContext
  private height = 0
  /** When the highest executed block advanced, since any node last stored a checkpoint. */
  private advances: Micros[] = []

  constructor(context: CheckerContext) {
    this.context = context
  }

  recorded(_node: NodeId, record: unknown): void {
    if ((record as ReplicaRecord).kind === 'checkpoint') this.advances = []
  }

  stepped(_id: NodeId, { executed }: Replica, { timeMicros }: Moment): void {
    if (executed.height <= this.height) return
    this.height = executed.height
    this.advances.push(timeMicros)
  }

  finished(nodes: ReadonlyMap<NodeId, Replica>, { event }: Moment): void {
    const { settledMicros = 0, parameters, hasLastingFaults } = this.context
    const blocks = this.advances.filter((micros) => micros > settledMicros).length
    if (hasLastingFaults || blocks <= maxFailedCheckpoints * (parameters.checkpointBlocks ?? 0))
      return
    this.violation = {
      property: this.property,
      message: `no checkpoint became stable during the last ${blocks} blocks`,
      nodes: [...nodes.keys()],
      events: [event],
    }
  }
}
