import { DeferredChecker } from '@quorate/properties/deferred-checker'
import type { Checker, CheckerContext, Invariant, Moment, NodeId } from '@quorate/protocol-api'
import type { PbftRecord } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'

const property = 'phases are in order'

type ViewState = Pick<Pbft, 'view' | 'changing'>

/**
 * A correct replica enters views in increasing order, accepts pre-prepares only in the view that it
 * has entered and up to its high watermark, and votes to commit only what it has prepared (§4.2 to §4.4),
 * also across restarts. A step out of order does harm only if Byzantine replicas exploit it at once,
 * which few runs arrange.
 */
export class PhasesInOrder extends DeferredChecker implements Checker<Pbft> {
  readonly property = property
  /** By replica, according to its records; undefined while it is down. */
  private readonly views: (ViewState | undefined)[]
  private readonly lowWatermarks: number[]
  private readonly logWindow: number

  constructor({ nodes, parameters }: Pick<CheckerContext, 'nodes' | 'parameters'>) {
    super()
    this.lowWatermarks = nodes.map(() => 0)
    this.logWindow = parameters.logWindow as number
    this.views = nodes.map(() => ({ view: 0, changing: false }))
  }

  recorded(id: NodeId, record: PbftRecord, { event }: Moment): void {
    const before = this.views[id]
    const step = before && stepOutOfOrder(before, record)
    if (step) {
      const state = `${before.changing ? 'changing to' : 'in'} view ${before.view}`
      this.report(`node ${id} ${step} while it was ${state}`, [id], event)
    }
    const high = (this.lowWatermarks[id] as number) + this.logWindow
    if (before && record.kind === 'prePrepare' && record.prePrepare.sequence > high) {
      const { sequence } = record.prePrepare
      this.report(
        `node ${id} accepted sequence number ${sequence}, above its high watermark ${high}`,
        [id],
        event,
      )
    }
    if (record.kind === 'stable') this.lowWatermarks[id] = record.certificate.sequence
    if (record.kind === 'viewChange') this.views[id] = { view: record.view, changing: true }
    if (record.kind === 'newView') this.views[id] = { view: record.newView.view, changing: false }
  }

  crashed(id: NodeId): void {
    this.views[id] = undefined
  }

  restarted(id: NodeId, replica: Pbft, { event }: Moment): void {
    this.views[id] = { view: replica.view, changing: replica.changing }
    this.lowWatermarks[id] = replica.lowWatermark
    const message = violationAt(id, replica)
    if (message) this.report(message, [id], event)
  }
}

/** The part of the property that a single state shows, for the model checker. */
export const phasesInOrder: Invariant<Pbft> = {
  property,
  broken(replicas) {
    for (const [id, replica] of replicas) {
      const message = violationAt(id, replica)
      if (message) return { nodes: [id], message }
    }
    return undefined
  },
}

function stepOutOfOrder({ view, changing }: ViewState, record: PbftRecord): string | undefined {
  switch (record.kind) {
    case 'prePrepare':
      if (!changing && record.prePrepare.view === view) return undefined
      return `accepted a pre-prepare of view ${record.prePrepare.view}`
    case 'prepared':
      if (!changing && record.certificate.prePrepare.view === view) return undefined
      return `prepared a batch in view ${record.certificate.prePrepare.view}`
    case 'viewChange':
      return record.view > view ? undefined : `began a change to view ${record.view}`
    case 'newView':
      if (record.newView.view >= (changing ? view : view + 1)) return undefined
      return `entered view ${record.newView.view}`
    default:
      return undefined
  }
}

function violationAt(id: NodeId, { view, changing, log, ballots }: Pbft): string | undefined {
  const lastEntered = changing ? view - 1 : view
  for (const [sequence, { prePrepare, prepared }] of log) {
    if (prePrepare && prePrepare.view > lastEntered)
      return `node ${id} accepted a pre-prepare of view ${prePrepare.view}, which it has not entered`
    const commit = ballots.get(sequence)?.commits[id]
    if (commit && commit.view > (prepared?.prePrepare.view ?? -1))
      return `node ${id} votes to commit sequence number ${sequence} in view ${commit.view}, but has not prepared it in that view`
  }
  return undefined
}
