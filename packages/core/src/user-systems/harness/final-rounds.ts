import { maxOf, microsPerSecond } from '../../model/index.ts'
import type { Invocation, Workload } from '../protocol/workload.ts'
import type { Nemesis } from './nemesis.ts'
import type { TestPlan } from './plan.ts'
import type { Timeline } from './timeline.ts'
import type { WorkloadClients } from './workload-clients.ts'

interface RunParts {
  readonly timeline: Timeline
  readonly clients: WorkloadClients
  readonly nemesis: Nemesis
  readonly workload: Workload
  readonly plan: TestPlan
}

const firstWaitMicros = microsPerSecond
const maxWaitMicros = 30 * microsPerSecond
/** TCP may wait this long before it retransmits. */
const minRecoveryMicros = 120 * microsPerSecond

/**
 * Has every client invoke the final requests, again and again until the system has settled or its time is up.
 * Only the last round stays final in the history.
 */
export function retryFinalRequests(
  { timeline, clients, nemesis, workload, plan }: RunParts,
  invocations: readonly Invocation[],
  done: () => void,
): void {
  // An exponential backoff can wait about as long again as a fault has lasted.
  const outages = nemesis.struck.map(({ atMicros, forMicros = Number.POSITIVE_INFINITY }) =>
    Math.min(forMicros, timeline.testMicros - atMicros),
  )
  const endMicros = timeline.nowMicros + minRecoveryMicros + maxOf(outages, 0)
  const round = (waitMicros: number) =>
    timeline.after(waitMicros, () =>
      clients.finish(invocations, () => {
        if (
          timeline.nowMicros >= endMicros ||
          workload.hasSettled?.(clients.history, plan.settings)
        )
          return done()
        clients.forgetFinal()
        round(Math.min(2 * waitMicros, maxWaitMicros))
      }),
    )
  round(firstWaitMicros)
}
