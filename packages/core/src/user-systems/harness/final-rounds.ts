import { type Micros, maxOf, microsPerSecond } from '../../model/index.ts'
import type { Invocation, Workload } from '../protocol/workload.ts'
import type { Holders } from './holders/holders.ts'
import { maxLeaseMicros } from './holders/lease-outages.ts'
import type { Nemesis } from './nemesis.ts'
import type { TestPlan } from './plan.ts'
import { awaitStalledRequests, hasStalledRequests, type StalledParts } from './stalled-requests.ts'

interface RunParts extends StalledParts {
  readonly nemesis: Nemesis
  readonly workload: Workload
  readonly plan: TestPlan
  readonly holders: Holders | undefined
}

const firstWaitMicros = microsPerSecond
const maxWaitMicros = 30 * microsPerSecond
/** TCP may wait this long before it retransmits. */
const minRecoveryMicros = 120 * microsPerSecond
/** The lease of a dead holder must end, a candidate may wait as long before it tries again, and a new leader must last. */
const recoveryLeases = 3

/** How long a system may take to recover, from now on. */
export function recoveryLimitMicros({ timeline, nemesis, holders }: RunParts): Micros {
  // An exponential backoff can wait about as long again as a fault has lasted.
  const outages = nemesis.struck
    .filter(({ action }) => action.kind !== 'snapshot')
    .map(({ atMicros, forMicros = Number.POSITIVE_INFINITY }) =>
      Math.min(forMicros, timeline.testMicros - atMicros),
    )
  const leaseMicros = holders ? maxLeaseMicros(holders.leases) : 0
  return minRecoveryMicros + maxOf(outages, 0) + recoveryLeases * leaseMicros
}

/**
 * Has every client invoke the final requests, again and again until the system has settled or its time is up.
 * A round that a stalled request may have outdated is repeated. Only the last round stays final in the history.
 */
export function retryFinalRequests(
  run: RunParts,
  invocations: readonly Invocation[],
  done: () => void,
): void {
  const { timeline, clients, workload, plan, holders } = run
  const limitMicros = recoveryLimitMicros(run)
  let wasStalled = false
  const roundsUntil = (endMicros: Micros, onSettled: () => void, waitMicros = firstWaitMicros) => {
    const sinceMicros = timeline.nowMicros
    timeline.after(waitMicros, () => {
      wasStalled = hasStalledRequests(run)
      clients.finish(invocations, () => {
        const hasSettled = workload.hasSettled?.(clients.history, plan.settings)
        if (hasSettled && (holders?.hasSettled ?? true)) return onSettled()
        if (timeline.nowMicros >= endMicros) {
          clients.ignoreLateReplies()
          // The system has had no time to spread a write that it has only just acknowledged.
          if (clients.lateReplyMicros <= sinceMicros) return done()
        }
        clients.forgetFinal()
        roundsUntil(endMicros, onSettled, Math.min(2 * waitMicros, maxWaitMicros))
      })
    })
  }
  roundsUntil(timeline.nowMicros + limitMicros, () => {
    if (!wasStalled && !hasStalledRequests(run)) return done()
    clients.forgetFinal()
    awaitStalledRequests(run, () => roundsUntil(timeline.nowMicros + limitMicros, done))
  })
}
