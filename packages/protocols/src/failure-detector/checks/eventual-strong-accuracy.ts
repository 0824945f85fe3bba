import { secondsText } from '@quorate/primitives/quantity'
import type { Micros, Moment, NodeId } from '@quorate/protocol-api'
import type { DetectorParameters, FailureDetector } from '../failure-detector.ts'
import { SuspicionWatcher } from './suspicion-watcher.ts'
import { graceMicros, suspectedSince } from './suspicions.ts'

/**
 * The number of false suspicions tolerated after the deadline. A timeout may be too short by a fraction of a
 * tick. Then it is wrong only when the ticks of two clocks happen to fall badly, and drift may take any time
 * to bring that about.
 */
const lateMistakes = 2

/**
 * Eventual strong accuracy: there is a time after which no process is suspected that has not crashed
 * (Chandra and Toueg 1996, section 2.2).
 */
export class EventualStrongAccuracy extends SuspicionWatcher {
  readonly property = 'eventual strong accuracy'
  readonly kind = 'liveness'

  finished(nodes: ReadonlyMap<NodeId, FailureDetector>, { timeMicros }: Moment): void {
    for (const p of nodes.keys()) {
      for (const q of nodes.keys()) if (p !== q) this.check(p, q, timeMicros)
    }
  }

  private check(p: NodeId, q: NodeId, nowMicros: Micros): void {
    const opinion = this.suspicions.of(p, q)
    const due = this.dueMicros(p, q)
    const late = opinion.begun.filter(({ timeMicros }) => timeMicros > due).length
    const since = suspectedSince(opinion)
    const neverTrusted = since !== undefined && since <= due && due < nowMicros
    if (late <= lateMistakes && !neverTrusted) {
      if (since !== undefined)
        this.undecided ??= `the run ended too soon: node ${p} may still find out that node ${q} is up`
      return
    }
    const last = opinion.begun.at(-1) as Moment
    const how = neverTrusted ? 'permanently' : `${late} times after the deadline, most recently`
    this.violation ??= {
      property: this.property,
      message: `node ${p} suspects node ${q}, which has not crashed, ${how} since ${secondsText(last.timeMicros, { maxDecimals: 6 })}`,
      nodes: [p, q],
      events: [last.event],
    }
  }

  /** After this time p must make no more mistakes about q. */
  private dueMicros(p: NodeId, q: NodeId): Micros {
    const { suspicions, context } = this
    const from = Math.max(suspicions.startOf(p), suspicions.startOf(q), context.settledMicros ?? 0)
    return from + graceMicros(context.parameters as DetectorParameters)
  }
}
