import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { type Invocation, maxLeaseMicros, type Workload } from '../messages/workload.ts'
import type { FaultInjector } from './fault-injector.ts'
import type { Holders } from './holders/holders.ts'
import { awaitStalledRequests, hasStalledRequests, type StalledParts } from './stalled-requests.ts'
import { minRecoveryMicros } from './system-supervisor.ts'
import type { SystemTestPlan } from './system-test-plan.ts'

/** How the final rounds of a run went. */
export interface FinalRounds {
  /** Whether their time ran out before the system had settled. */
  gaveUp?: true
  /** Whether the run has left out its second look, since a repetition of the final requests changes their replies. */
  cannotRepeat?: true
  /** Present if the run has looked again: when the properties had first held. */
  heldMicros?: Micros
  /** How long the run then waited. It is absent if the run failed during the wait. */
  waitedMicros?: Micros
}

export interface FinalParts extends StalledParts {
  readonly finalRounds: FinalRounds
  readonly injector: FaultInjector
  readonly workload: Workload
  readonly plan: SystemTestPlan
  readonly holders: Holders | undefined
}

const firstWaitMicros = microsPerSecond
const maxWaitMicros = 30 * microsPerSecond
/** The lease of a dead holder must end, a candidate may wait as long before it tries again, and a new leader must last. */
const recoveryLeases = 3

/** How long a system may take to recover, from now on. */
export function recoveryLimitMicros({ injector, holders, workload }: FinalParts): Micros {
  // An exponential backoff can wait about as long again as a fault has lasted.
  const outages = injector.struck.map((fault) => injector.lastedMicrosOf(fault))
  const leaseMicros = holders ? maxLeaseMicros(holders.leases) : 0
  const settleMicros = workload.system?.settleMicros ?? 0
  return minRecoveryMicros + maxOf(outages, 0) + recoveryLeases * leaseMicros + settleMicros
}

/**
 * Has every client invoke the final requests, again and again until the system has settled or its time is up.
 * A round that a stalled request may have outdated is repeated. Only the last round stays final in the history.
 */
export function retryFinalRequests(
  run: FinalParts,
  invocations: readonly Invocation[],
  done: () => void,
): void {
  const limitMicros = recoveryLimitMicros(run)
  rounds(run, invocations, limitMicros, (wasStalled) => {
    if (run.finalRounds.gaveUp || (!wasStalled && !hasStalledRequests(run))) return done()
    run.clients.forgetFinal()
    awaitStalledRequests(run, () => rounds(run, invocations, limitMicros, done))
  })
}

/** The same once the system has settled, when no request is stalled any more. */
export function repeatFinalRequests(
  run: FinalParts,
  invocations: readonly Invocation[],
  done: () => void,
): void {
  rounds(run, invocations, recoveryLimitMicros(run), done)
}

/** @param done is told whether a request was stalled when the last round began */
function rounds(
  run: FinalParts,
  invocations: readonly Invocation[],
  limitMicros: Micros,
  done: (wasStalled: boolean) => void,
): void {
  const { timeline, clients, workload, plan, holders, finalRounds } = run
  const endMicros = timeline.nowMicros + limitMicros
  const roundAfter = (waitMicros: Micros) => {
    const sinceMicros = timeline.nowMicros
    timeline.after(waitMicros, () => {
      const wasStalled = hasStalledRequests(run)
      clients.finish(invocations, () => {
        const hasSettled = workload.hasSettled?.(clients.history, plan.settings)
        if (hasSettled && (holders?.hasSettled ?? true)) return done(wasStalled)
        if (timeline.nowMicros >= endMicros) {
          clients.ignoreLateReplies()
          // The system has had no time to spread a write that it has only just acknowledged.
          if (clients.lateReplyMicros <= sinceMicros) {
            finalRounds.gaveUp = true
            return done(wasStalled)
          }
        }
        clients.forgetFinal()
        roundAfter(Math.min(2 * waitMicros, maxWaitMicros))
      })
    })
  }
  roundAfter(firstWaitMicros)
}
