import { type Micros, microsPerSecond } from '@quorate/protocol-api'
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

interface Downtime {
  readonly host: string
  readonly fromMicros: Micros
  toMicros: Micros
}

/** Tells whether a fault may have stalled a holder past its lease. If in doubt, it has, so that no correct lock is blamed. */
export class Stalls {
  readonly #trace: TestTrace
  readonly #leaseMicros: Micros
  /** In the order in which they struck, each with the time at which it ended. */
  readonly #faults = new Map<TestFault, Micros>()
  /** The times for which hosts were down, whether a fault had killed them or they had exited. */
  readonly #downtimes: Downtime[] = []
  #readEvents = 0
  readonly #holders = new Set<string>()
  /** The pairs of hosts that have exchanged data. */
  readonly #links = new Set<string>()
  /** By host: the hosts to which it has sent data before it heard from them. */
  readonly #callees = new Map<string, string[]>()

  constructor(trace: TestTrace, leaseMicros: Micros) {
    this.#trace = trace
    this.#leaseMicros = leaseMicros
  }

  acquired(host: string): void {
    this.#holders.add(host)
  }

  dataArrived(from: string, dest: string): void {
    if (!this.#links.has(`${from} ${dest}`) && !this.#links.has(`${dest} ${from}`))
      this.#callees.set(from, [...(this.#callees.get(from) ?? []), dest])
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
      // The times before the test are all 0, so they do not tell how long the holder has waited.
      if (fault.isBeforeTest && holder.acquired.micros === 0) return true
      isStalled = true
      // The grant may have been on its way when the fault struck.
      grantMicros = Math.min(grantMicros, fault.atMicros - reportingMicros)
    }
    return isStalled && from.micros - grantMicros >= this.#leaseMicros
  }

  /** Until when the faults and the exits so far may delay a host. It is −Infinity if none of them concerns the host. */
  disturbedUntil(host: string): Micros {
    this.#readFaults()
    if (this.#trace.length > this.#readEvents) return Number.POSITIVE_INFINITY
    const outages = [
      ...[...this.#faults]
        .filter(([fault]) => this.#mayStall(fault, host))
        .map(([{ atMicros, isBeforeTest, forMicros = 0 }, toMicros]) => ({
          fromMicros: isBeforeTest ? -forMicros : atMicros,
          toMicros,
        })),
      ...this.#downtimes.filter((one) => !this.#isCompetitor(one.host, host)),
    ].sort((one, other) => one.fromMicros - other.fromMicros)
    let [startMicros, untilMicros] = [0, Number.NEGATIVE_INFINITY]
    for (const { fromMicros, toMicros } of outages) {
      // A client that is still backing off takes the next outage for a part of the same one.
      if (fromMicros > untilMicros) startMicros = fromMicros
      untilMicros = Math.max(untilMicros, endOfBackoff(startMicros, toMicros))
    }
    return untilMicros
  }

  #readFaults(): void {
    const { events } = this.#trace
    for (const { kind, who, fault, isEnd, atMicros } of events.slice(this.#readEvents)) {
      if (fault) this.#faults.set(fault, isEnd || hasNoDuration(fault) ? atMicros : Infinity)
      // A supervisor may have to start a process several times before the test begins.
      if (kind === 'crash' && atMicros > 0)
        this.#downtimes.push({ host: who, fromMicros: atMicros, toMicros: Infinity })
      const downtime = kind === 'start' && this.#downtimes.findLast(({ host }) => host === who)
      if (downtime) downtime.toMicros = atMicros
    }
    this.#readEvents = events.length
  }

  /** A holder may depend on any host, except for the competitors that it has never heard from, and that its calls never reach. */
  #isCompetitor(other: string, host: string): boolean {
    if (!this.#holders.has(other) || this.#links.has(`${other} ${host}`)) return false
    const reached = new Set([host])
    for (const caller of reached)
      for (const callee of this.#callees.get(caller) ?? []) reached.add(callee)
    return !reached.has(other)
  }

  #mayStall({ action }: TestFault, host: string): boolean {
    const isCompetitor = (node: number) => this.#isCompetitor(`n${node}`, host)
    if (action.kind === 'partition') {
      const others = action.groups.filter((group) => !group.includes(numberOf(host)))
      return !others.flat().every(isCompetitor)
    }
    const target = 'target' in action ? action.target : undefined
    return target?.kind !== 'nodes' || !target.nodes.every(isCompetitor)
  }
}

/** A pause breaks no connection, so nobody backs off after it. */
function lastEffect({ action, atMicros }: TestFault, endMicros: Micros): Micros {
  return action.kind === 'pause' ? endMicros : endOfBackoff(atMicros, endMicros)
}

/** An exponential backoff can wait about as long again as an outage has lasted. */
function endOfBackoff(fromMicros: Micros, toMicros: Micros): Micros {
  return 2 * toMicros - fromMicros + reconnectMicros
}
