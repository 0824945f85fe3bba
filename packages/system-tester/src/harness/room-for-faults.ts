import { timeSpan } from '@quorate/primitives/quantity'
import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { maxRequests, nodeRolesOf } from './settings.ts'
import { drawPlan, type SystemTestPlan } from './system-test-plan.ts'
import { parseTestFault, type TestFault } from './test-fault.ts'

/** A run that has grown has requests for this long after its last fault. */
const tailMicros = 5 * microsPerSecond
/** In the added time, requests have their full rate for this long on either side of the start or the end of a fault. */
const marginMicros = 5 * microsPerSecond
/** Otherwise they come in this many bursts of a second. */
const maxBursts = 30

/**
 * Lengthens a plan until the faults that the user has given fit into it.
 * @throws RangeError if the run would be too long
 */
export function withRoomForGivenFaults(plan: SystemTestPlan): SystemTestPlan {
  const { settings, seed } = plan
  const faults = settings.faults.map((spec) =>
    parseTestFault(spec, settings.nodeIds, nodeRolesOf(settings)),
  )
  const edges = faults.flatMap((fault) => [startOf(fault), endOf(fault)])
  const isOutside = (fault: TestFault) =>
    startOf(fault) >= plan.endMicros || endOf(fault) > plan.endMicros
  // When a trigger fires is known only in the run.
  const awaitsFaults = faults.some(({ chain }) => chain !== undefined)
  const fitted: SystemTestPlan = { ...plan, ...(awaitsFaults && { awaitsFaults }) }
  if (!faults.some(isOutside)) return fitted
  const endMicros = maxOf(edges, 0) + tailMicros
  const timeLimitSeconds = endMicros / microsPerSecond
  if (settings.rate * timeLimitSeconds > maxRequests)
    throw new RangeError(
      `the given faults last for ${timeSpan(endMicros - tailMicros)}, which is too long at this rate: shorten them, or lower --rate`,
    )
  const periodMicros = (endMicros - plan.endMicros) / maxBursts
  const isKept = (atMicros: Micros) =>
    edges.some((edge) => Math.abs(atMicros - edge) < marginMicros) ||
    atMicros % Math.max(periodMicros, 3 * microsPerSecond) < microsPerSecond
  const lastMicros = Math.max(plan.endMicros, plan.requests.at(-1)?.atMicros ?? 0)
  const added = drawPlan({ ...settings, randomFaults: [], timeLimitSeconds }, seed).requests.filter(
    ({ atMicros }) => atMicros > lastMicros && isKept(atMicros),
  )
  return {
    ...fitted,
    settings: { ...settings, timeLimitSeconds },
    requests: [...plan.requests, ...added],
    endMicros,
  }
}

/** When a fault strikes if its triggers fire at once. */
function startOf({ atMicros, chain }: TestFault): Micros {
  const delays = chain?.waits.filter((wait) => typeof wait === 'number') ?? []
  return delays.reduce((sum, micros) => sum + micros, atMicros)
}

function endOf(fault: TestFault): Micros {
  return startOf(fault) + (fault.forMicros ?? 0)
}
