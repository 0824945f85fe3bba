import { microsPerSecond } from '../../model/index.ts'
import { maxLeaseMicros } from './holders/lease-outages.ts'
import { drawPlan, type TestPlan } from './plan.ts'
import { hasPassMarks, type TestSettings, workloadNamed } from './settings.ts'
import type { FixedSettings } from './swarm.ts'
import type { TestRun } from './test-run.ts'

const minMicros = 60 * microsPerSecond
/** A lease that is renewed too late needs this many of its lengths to show it. */
const leasesPerRun = 4
/** The requests of this long a time are spread over the whole run, in bursts. */
const requestMicros = 10 * microsPerSecond
const bursts = 10
/** Without latency, a client that retries at once would send thousands of requests in each second. */
const defaultLatency = { latencyMs: 10, latencyDistribution: 'uniform' } as const
/** Every search has the same run, whichever seeds and shard it has. */
const seed = 1

/**
 * The run without faults that a search of a lock or an election has. No grant is reported late in it, so it can demand
 * more of the holders.
 */
export function drawFaultlessPlan(
  ofSearch: TestSettings,
  given: FixedSettings,
): TestPlan | undefined {
  const { leases } = workloadNamed(ofSearch.workload).system ?? {}
  if (!leases || hasPassMarks(ofSearch)) return undefined
  const endMicros =
    given.timeLimitSeconds === undefined
      ? Math.max(minMicros, leasesPerRun * maxLeaseMicros(leases))
      : Math.round(given.timeLimitSeconds * microsPerSecond)
  const busyMicros = Math.min(endMicros, requestMicros)
  const settings = { ...ofSearch, ...defaultLatency, ...given, randomFaults: [], faults: [] }
  const plan = drawPlan({ ...settings, timeLimitSeconds: busyMicros / microsPerSecond }, seed)
  const gapMicros = 1_000 * Math.floor((endMicros - busyMicros) / bursts / 1_000)
  return {
    ...plan,
    settings: { ...settings, timeLimitSeconds: endMicros / microsPerSecond },
    requests: plan.requests.map((request) => ({
      ...request,
      atMicros: request.atMicros + gapMicros * Math.floor((bursts * request.atMicros) / busyMicros),
    })),
    endMicros,
    isSwarm: true,
    isFurtherRun: true,
  }
}

/** If no request has succeeded, either the faults have left no time, or the system has a bug such as a deadlock. This plan tells which. */
export function planOfUnservedRun({ plan, clients, injector }: TestRun): TestPlan | undefined {
  const { history } = clients
  const isUnserved = history.length > 0 && !history.some(({ type }) => type === 'ok')
  if (!isUnserved || injector.struck.length === 0) return undefined
  return { ...plan, settings: { ...plan.settings, randomFaults: [], faults: [] }, faults: [] }
}
