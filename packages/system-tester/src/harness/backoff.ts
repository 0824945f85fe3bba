import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { FaultInjector } from './fault-injector.ts'
import { minLongOutageMicros } from './minority-outages.ts'
import type { SystemTestPlan } from './system-test-plan.ts'
import { minProbingMicros } from './workload-clients.ts'

interface RunParts {
  readonly plan: SystemTestPlan
  readonly injector: FaultInjector
}

/** Maelstrom's own faults last up to this long, and programs are written for its fixed wait after them. */
const maxMaelstromFaultMicros = 20 * microsPerSecond

/** What each wait for recovery is extended by. An exponential backoff can wait about as long again as an outage has lasted. */
export function backoffMicrosOf({ plan, injector }: RunParts): Micros {
  const micros = injector.longestOutageMicros
  const isLong = plan.isSwarm ? micros >= minLongOutageMicros : micros > maxMaelstromFaultMicros
  return isLong ? microsPerSecond * Math.ceil(micros / microsPerSecond) : 0
}

/** How long the cluster may take to serve again after the faults, and then each single node. */
export function probingMicrosOf(run: RunParts): Micros {
  return minProbingMicros + backoffMicrosOf(run)
}
