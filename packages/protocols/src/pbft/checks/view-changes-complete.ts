import { DeferredChecker } from '@quorate/properties/deferred-checker'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Moment,
  type NodeId,
} from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import type { NewView, PbftRecord, PrePrepare, ViewChange } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'

/**
 * The view change of a correct replica reports all that it has prepared in earlier views, the
 * replica does not return to those views, and the new view keeps the latest of what is reported
 * (§4.4). An omission loses a committed batch only if the other replicas of the new view lack that
 * batch too, which few runs arrange.
 */
export class ViewChangesComplete extends DeferredChecker implements Checker<Pbft> {
  readonly property = 'view changes are complete'
  examined = examined(0, 'new view')
  private readonly byzantine: ReadonlySet<NodeId>
  /** The replicas that are up. */
  private readonly replicas: (Pbft | undefined)[] = []
  /** By replica: its latest view change that a new view has used. */
  private readonly used: (ViewChange | undefined)[] = []

  constructor({ byzantine }: Pick<CheckerContext, 'byzantine'>) {
    super()
    this.byzantine = byzantine
  }

  stepped(id: NodeId, replica: Pbft, moment: Moment): void {
    if (this.replicas[id] !== replica) this.replicas[id] = replica
    if (replica.view < (this.used[id]?.view ?? 0)) this.check(id, moment)
  }

  crashed(id: NodeId): void {
    this.replicas[id] = undefined
  }

  recorded(id: NodeId, record: PbftRecord, moment: Moment): void {
    if (record.kind !== 'newView') return
    this.examined = examined(this.examined.count + 1, 'new view')
    const dropped = droppedBy(record.newView)
    if (dropped) {
      const message = `node ${id} entered view ${record.newView.view}, which does not keep the batch that view ${dropped.view} prepared for sequence number ${dropped.sequence}`
      this.report(message, [id], moment.event)
    }
    for (const viewChange of record.newView.viewChanges) {
      const { replica, view } = viewChange
      // A primary's own view change may not be on its disk yet. Others see it only once it is.
      if (replica === id || this.byzantine.has(replica)) continue
      if (view <= (this.used[replica]?.view ?? 0)) continue
      this.used[replica] = viewChange
      this.check(replica, moment)
    }
  }

  private check(id: NodeId, { event }: Moment): void {
    const replica = this.replicas[id]
    const viewChange = this.used[id]
    const wrong = replica && viewChange && contradiction(replica, viewChange)
    if (!wrong) return
    const message = `node ${id} sent a view change for view ${viewChange.view}, but ${wrong}`
    this.report(message, [id], event)
  }
}

function contradiction(replica: Pbft, { view, stable, prepared }: ViewChange): string | undefined {
  if (replica.view < view) return `is back in view ${replica.view}`
  for (const [sequence, entry] of replica.log) {
    const preparedView = entry.prepared?.prePrepare.view ?? view
    if (preparedView >= view || sequence <= (stable?.sequence ?? 0)) continue
    const isReported = prepared.some(
      ({ prePrepare }) => prePrepare.sequence === sequence && prePrepare.view === preparedView,
    )
    if (!isReported)
      return `it leaves out sequence number ${sequence}, which that node prepared in view ${preparedView}`
  }
  return undefined
}

/** A batch that a new view must order again, and does not. */
function droppedBy({ viewChanges, prePrepares }: NewView): PrePrepare | undefined {
  const reported = viewChanges.flatMap(({ prepared }) =>
    prepared.map(({ prePrepare }) => prePrepare),
  )
  const latest = new Map<number, PrePrepare>()
  for (const one of reported)
    if (one.view >= (latest.get(one.sequence)?.view ?? 0)) latest.set(one.sequence, one)
  const ordered = new Map(prePrepares.map(({ sequence, digest }) => [sequence, digest]))
  return [...latest.values()].find(({ sequence, digest }) => {
    if (viewChanges.some(({ stable }) => sequence <= (stable?.sequence ?? 0))) return false
    const kept = ordered.get(sequence)
    return kept === undefined || !equalBytes(kept, digest)
  })
}
