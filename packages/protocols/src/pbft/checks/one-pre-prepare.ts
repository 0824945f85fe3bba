import { DeferredChecker } from '@quorate/properties/deferred-checker'
import { type Checker, equalBytes, type Moment, type NodeId } from '@quorate/protocol-api'
import type { PbftRecord, PrePrepare } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'

/** The number of recent sequence numbers tracked per replica. */
const windowSize = 1_024

/**
 * A correct replica, the primary included, accepts one batch for a view and a sequence number
 * (§4.2), also across restarts. Two prepared certificates can disagree only if one does not.
 */
export class OnePrePrepare extends DeferredChecker implements Checker<Pbft> {
  readonly property = 'one pre-prepare is accepted'
  /** By replica, and by sequence number modulo `windowSize`. */
  private readonly accepted: (PrePrepare | undefined)[][] = []

  recorded(id: NodeId, record: PbftRecord, { event }: Moment): void {
    if (record.kind === 'prePrepare') this.accept(id, record.prePrepare, event)
    else if (record.kind === 'newView')
      for (const prePrepare of record.newView.prePrepares) this.accept(id, prePrepare, event)
  }

  /** Records that were not on disk are lost, and no other replica has seen them. */
  crashed(id: NodeId): void {
    this.accepted[id] = []
  }

  restarted(id: NodeId, replica: Pbft, { event }: Moment): void {
    for (const { prePrepare } of replica.log.values())
      if (prePrepare) this.accept(id, prePrepare, event)
  }

  private accept(id: NodeId, prePrepare: PrePrepare, event: number): void {
    const { view, sequence, digest } = prePrepare
    this.accepted[id] ??= []
    const accepted = this.accepted[id]
    const earlier = accepted[sequence % windowSize]
    accepted[sequence % windowSize] = prePrepare
    if (earlier?.sequence !== sequence || earlier.view !== view) return
    if (equalBytes(earlier.digest, digest)) return
    const message = `node ${id} accepted two batches for sequence number ${sequence} in view ${view}`
    this.report(message, [id], event)
  }
}
