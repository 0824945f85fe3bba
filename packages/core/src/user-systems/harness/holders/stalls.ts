import { type Micros, microsPerSecond } from '../../../model/index.ts'
import { numberOf } from '../settings.ts'
import { hasNoDuration, type TestFault } from '../test-fault.ts'
import type { TestTrace } from '../test-trace.ts'
import type { Action } from './holder-records.ts'

/** Even without a fault, a host reports its grant this much later than its lease has begun. */
function reportingMicrosOf(leaseMicros: Micros): Micros {
  return Math.min(microsPerSecond, leaseMicros / 5)
}

/** A client may wait this long before it connects again. */
const reconnectMicros = 2 * microsPerSecond

/** Tells whether a fault may have stalled a holder past its lease. If in doubt, it has, so that no correct lock is blamed. */
export class Stalls {
  readonly #trace: TestTrace
  readonly #leaseMicros: Micros
  /** In the order in which they struck, each with the time at which it ended. */
  readonly #faults = new Map<TestFault, Micros>()
  #readEvents = 0
  readonly #holders = new Set<string>()
  /** The pairs of hosts that have exchanged data. */
  readonly #links = new Set<string>()

  constructor(trace: TestTrace, leaseMicros: Micros) {
    this.#trace = trace
    this.#leaseMicros = leaseMicros
  }

  acquired(host: string): void {
    this.#holders.add(host)
  }

  dataArrived(from: string, dest: string): void {
    this.#links.add(`${from} ${dest}`)
  }

  /** Whether a fault was at work between the holder's grant and this action, and the lease may have ended meanwhile. */
  explain({ holder, from }: Action): boolean {
    this.#readFaults()
    // A very long run has faults that the trace has not kept.
    if (this.#trace.length > this.#readEvents) return this.#faults.size > 0
    const reportingMicros = reportingMicrosOf(this.#leaseMicros)
    let grantMicros = holder.acquired.micros - reportingMicros
    let isStalled = false
    for (const [fault, endMicros] of [...this.#faults].reverse()) {
      const isInSpan = fault.atMicros <= from.micros && lastEffect(fault, endMicros) >= grantMicros
      if (!isInSpan || !this.#mayStall(fault, holder.host)) continue
      isStalled = true
      // The grant may have been on its way when the fault struck.
      grantMicros = Math.min(grantMicros, fault.atMicros - reportingMicros)
    }
    return isStalled && from.micros - grantMicros >= this.#leaseMicros
  }

  #readFaults(): void {
    const { events } = this.#trace
    for (const { fault, isEnd, atMicros } of events.slice(this.#readEvents))
      if (fault) this.#faults.set(fault, isEnd || hasNoDuration(fault) ? atMicros : Infinity)
    this.#readEvents = events.length
  }

  /** A holder may depend on any host, except for the competitors that it has never heard from. */
  #mayStall({ action }: TestFault, host: string): boolean {
    const isCompetitor = (node: number) => {
      const name = `n${node}`
      return name !== host && this.#holders.has(name) && !this.#links.has(`${name} ${host}`)
    }
    if (action.kind === 'partition') {
      const others = action.groups.filter((group) => !group.includes(numberOf(host)))
      return !others.flat().every(isCompetitor)
    }
    const target = 'target' in action ? action.target : undefined
    return target?.kind !== 'nodes' || !target.nodes.every(isCompetitor)
  }
}

/** After any fault but a pause, an exponential backoff can wait about as long again as the fault has lasted. */
function lastEffect({ action, atMicros }: TestFault, endMicros: Micros): Micros {
  return action.kind === 'pause' ? endMicros : 2 * endMicros - atMicros + reconnectMicros
}
