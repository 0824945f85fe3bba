import { secondsText } from '@quorate/primitives/quantity'
import type { Micros, Moment, NodeId } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { type DetectorParameters, type FailureDetector, tickMicros } from '../failure-detector.ts'
import { SuspicionWatcher } from './suspicion-watcher.ts'
import { graceMicros, mistakesOf, suspectedSince } from './suspicions.ts'

/**
 * Strong completeness: eventually every process that crashed is permanently suspected by every process
 * that did not (Chandra and Toueg 1996, section 2.2).
 */
export class StrongCompleteness extends SuspicionWatcher {
  readonly property = 'strong completeness'
  readonly kind = 'liveness'
  examined = examined(0, 'detection')

  finished(nodes: ReadonlyMap<NodeId, FailureDetector>, { timeMicros }: Moment): void {
    for (const p of nodes.keys()) {
      for (const [q, crash] of this.suspicions.crashes) this.check(p, q, crash, timeMicros)
    }
  }

  private check(p: NodeId, q: NodeId, crash: Moment, nowMicros: Micros): void {
    this.examined = examined(this.examined.count + 1, 'detection')
    const since = suspectedSince(this.suspicions.of(p, q))
    const due = this.dueMicros(p, q, crash)
    if (this.violation || (since ?? nowMicros) <= due) {
      if (since === undefined)
        this.undecided ??= `the run ended too soon after node ${q} crashed: node ${p} does not suspect it yet`
      return
    }
    const how =
      since === undefined
        ? `node ${p} does not suspect it at the end`
        : `node ${p} suspects it only since ${secondsText(since, { maxDecimals: 6 })}`
    this.violation = {
      property: this.property,
      message: `node ${q} crashed at ${secondsText(crash.timeMicros, { maxDecimals: 6 })}, and ${how}`,
      nodes: [p, q],
      events: [crash.event],
    }
  }

  /** When p must suspect q at the latest. Its timeout for q has grown by one tick with each mistake. */
  private dueMicros(p: NodeId, q: NodeId, crash: Moment): Micros {
    const parameters = this.context.parameters as DetectorParameters
    const allowedTicks = parameters.timeoutTicks + mistakesOf(this.suspicions.of(p, q))
    const from = Math.max(
      crash.timeMicros,
      this.suspicions.startOf(p),
      this.context.settledMicros ?? 0,
    )
    return from + allowedTicks * tickMicros(parameters) + graceMicros(parameters)
  }
}
