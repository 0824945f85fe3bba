import type { Micros } from '@quorate/protocol-api'
import { LongestGap } from './longest-gap.ts'

/**
 * Measures the longest outage of a run. An outage begins when a client waits for a reply, and ends when any
 * client gets one. A client that gives up does not end it, and idle time without requests does not begin one.
 */
export class Outages {
  private readonly gap = new LongestGap(0, this.startOfOutage.bind(this))
  /** The earliest due time of the operations that were abandoned or completed in the current gap. */
  private firstDueMicros = Number.POSITIVE_INFINITY
  private readonly waits: () => Iterable<Micros>

  /** @param waits returns how long each unanswered operation has waited so far */
  constructor(waits: () => Iterable<Micros>) {
    this.waits = waits
  }

  /** Records an operation that was completed or abandoned. */
  ended(nowMicros: Micros, waitedMicros: Micros, isGivenUp: boolean): void {
    this.firstDueMicros = Math.min(this.firstDueMicros, nowMicros - waitedMicros)
    if (isGivenUp) return
    this.gap.add(nowMicros)
    this.firstDueMicros = Number.POSITIVE_INFINITY
  }

  /** The longest outage, including one that still lasts. */
  longestOutageMicros(nowMicros: Micros): Micros {
    return this.gap.until(nowMicros)
  }

  private startOfOutage(lastAnswerMicros: Micros, nowMicros: Micros): Micros {
    let firstMicros = Math.min(this.firstDueMicros, nowMicros)
    for (const micros of this.waits()) firstMicros = Math.min(firstMicros, nowMicros - micros)
    return Math.max(lastAnswerMicros, firstMicros)
  }
}
