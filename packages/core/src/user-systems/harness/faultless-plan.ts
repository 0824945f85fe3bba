import { type Micros, microsPerSecond } from '../../model/index.ts'
import { maxLeaseMicros } from './holders/lease-outages.ts'
import { drawPlan, type TestPlan } from './plan.ts'
import { workloadNamed } from './settings.ts'

const minMicros = 60 * microsPerSecond
/** A lease that is renewed too late needs this many of its lengths to show it. */
const leasesPerRun = 4
/** The requests of this long a time are spread over the whole run, in bursts. */
const requestMicros = 10 * microsPerSecond
const bursts = 10

/**
 * The run without faults that a search of a lock or an election has. No grant is reported late in it, so it can demand
 * more of the holders.
 * @param first the first plan of the search
 * @param limitMicros the time limit, if the user has given one
 */
export function drawFaultlessPlan(first: TestPlan, limitMicros?: Micros): TestPlan | undefined {
  const { leases } = workloadNamed(first.settings.workload).system ?? {}
  if (!leases) return undefined
  const endMicros = limitMicros ?? Math.max(minMicros, leasesPerRun * maxLeaseMicros(leases))
  const busyMicros = Math.min(endMicros, requestMicros)
  const settings = { ...first.settings, latencyMs: 0, nemeses: [], faults: [] }
  const plan = drawPlan({ ...settings, timeLimitSeconds: busyMicros / microsPerSecond }, first.seed)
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
  }
}
