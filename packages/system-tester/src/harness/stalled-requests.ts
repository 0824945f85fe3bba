import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { Connections } from './connections/connections.ts'
import type { TestTrace } from './test-trace.ts'
import type { Timeline } from './timeline.ts'
import type { WorkloadClients } from './workload-clients.ts'

// A request to a system can take effect long after its timeout: TCP retransmits it, or the client's function goes on.

export interface StalledParts {
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly clients: WorkloadClients
  readonly connections: Connections | undefined
}

const pollMicros = 250_000
/** TCP retransmits after at most 120 s, and the request then needs time to finish. */
const maxWaitMicros = 150 * microsPerSecond
/**
 * A function that waits on a half-open connection never returns. Waiting for it is free in an idle system, but not in a
 * system with heartbeats. So without stalled data, the wait ends once it has taken both this long and this many events.
 */
const functionWait = { micros: 2 * microsPerSecond, events: 1_000 }

export function hasStalledRequests({ clients, connections }: StalledParts): boolean {
  return connections !== undefined && (connections.hasStalledData || clients.hasOpenRequests)
}

/** Calls `done` once no request is stalled, or the wait has reached its limit. */
export function awaitStalledRequests(run: StalledParts, done: () => void): void {
  const { timeline, trace, connections } = run
  const endMicros = timeline.nowMicros + maxWaitMicros
  const poll = (stalledMicros: Micros, eventsThen: number) => {
    const { nowMicros } = timeline
    if (nowMicros >= endMicros) return done()
    if (connections?.hasStalledData) return pollAgain(nowMicros, trace.length)
    const isTooCostly =
      nowMicros - stalledMicros >= functionWait.micros &&
      trace.length - eventsThen >= functionWait.events
    if (isTooCostly) return done()
    if (hasStalledRequests(run)) return pollAgain(stalledMicros, eventsThen)
    // The data that has just arrived may cause further messages.
    timeline.after(microsPerSecond, done)
  }
  const pollAgain: typeof poll = (...since) => timeline.after(pollMicros, () => poll(...since))
  poll(timeline.nowMicros, trace.length)
}
