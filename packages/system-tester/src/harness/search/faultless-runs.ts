import { microsPerSecond } from '@quorate/protocol-api'
import { type Leases, maxLeaseMicros } from '../../messages/workload.ts'
import { limitMicrosOf, workloadNamed } from '../settings.ts'
import { type SystemTestPlan, withoutFaults } from '../system-test-plan.ts'
import type { TestRun } from '../test-run.ts'
import type { Draft, Draw } from './draft.ts'

const minMicros = 60 * microsPerSecond
/** A lease that is renewed too late needs this many of its lengths to show it. */
const leasesPerRun = 4
/** The requests of this long a time are spread over the whole run, in bursts. */
const requestMicros = 10 * microsPerSecond
const bursts = 10

/** The run without faults of a lock or an election. No grant is reported late in it, so it can demand more of the holders. */
export function drawFaultless({ settings, fixed }: Draw): Draft {
  const leases = workloadNamed(settings.workload).system?.leases as Leases
  const endMicros =
    fixed.timeLimitSeconds === undefined
      ? Math.max(minMicros, leasesPerRun * maxLeaseMicros(leases))
      : limitMicrosOf(settings)
  return {
    faults: [],
    endMicros,
    keepsRequestAt: (atMicros) => atMicros % (endMicros / bursts) < requestMicros / bursts,
    // Without latency, a client that retries at once would send thousands of requests in each second.
    settings: { latencyMs: 10, latencyDistribution: 'uniform' },
  }
}

/** If no request has succeeded, either the faults have left no time, or the system has a bug such as a deadlock. This plan tells which. */
export function planOfUnservedRun({
  plan,
  clients,
  injector,
}: TestRun): SystemTestPlan | undefined {
  const { history } = clients
  const isUnserved = history.length > 0 && !history.some(({ type }) => type === 'ok')
  if (!isUnserved || injector.struck.length === 0) return undefined
  return withoutFaults(plan)
}
