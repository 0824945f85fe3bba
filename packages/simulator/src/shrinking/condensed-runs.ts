import type { Random } from '@quorate/primitives/random'
import { type Micros, maxOf } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import type { Fault } from '../simulation/faults/fault.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { explicitFaultsOf } from './explicit-scenario.ts'
import { regionsWith } from './fewer-nodes.ts'
import { type FailingRun, lengthOf } from './reduction.ts'

/** A violation after more events than this is late. */
const lateEvents = 1_000

/** Whether a run takes long to reach a violation of safety. */
export function failsLate(run: FailingRun): boolean {
  return run.property.kind === 'safety' && violationEventOf(run) > lateEvents
}

/**
 * The settings of a variation with another seed, in which the faults come at once. They are either those just before the given run's
 * violation, or all that chaos draws for so short a run. Other variations rarely fail early, because they spend their
 * events before the first fault.
 */
export function condensed(given: FailingRun, random: Random): Partial<Scenario> {
  const { plan, scenario, experiment } = given
  const timeOf = (event: number) => experiment.world.trace.at(event).timeMicros
  const last = violationEventOf(given)
  const fromMicros = timeOf(Math.max(0, last - lateEvents * random.pick([0.3, 1, 3])))
  const duration = formatDuration(4 * (timeOf(last) - fromMicros) + 1_000)
  const isChaos = plan.chaos && random.bernoulli(0.5)
  const mayShrink = isChaos && !scenario.hashPower && !scenario.stakes && random.bernoulli(0.75)
  // The smallest cluster that tolerates a fault serves the most requests within the limit.
  const nodes = Math.min(
    plan.nodes,
    new ClusterSizes(plan.protocol).atMost(plan.protocol.family === 'crash' ? 3 : 4),
  )
  const faults = faultsBetween(explicitFaultsOf(experiment), fromMicros, timeOf(last))
  return {
    seed: random.below(2 ** 31),
    ...(isChaos ? { for: duration } : { chaos: false, faults: faults.map(formatFault) }),
    ...(mayShrink && { nodes, ...regionsWith(plan, (node) => node < nodes) }),
    // Without syncs, the removal of one step moves fewer others in time, so more steps can be removed.
    ...(random.bernoulli(0.5) && { disk: 'none' }),
    // Varied requests use few keys, so that two operations conflict sooner.
    ...(plan.workload === 'key-value' && random.bernoulli(0.3) && { variedRequests: true }),
  }
}

function violationEventOf(run: FailingRun): number {
  const { events = [] } = run.property.witness ?? {}
  return Math.min(lengthOf(run) - 1, events.length > 0 ? maxOf(events) : Infinity)
}

/** The faults that are in effect during a period, moved so that the period begins at time 0. */
function faultsBetween(faults: readonly Fault[], fromMicros: Micros, toMicros: Micros): Fault[] {
  return faults.flatMap(({ action, atMicros, forMicros }) => {
    const startMicros = Math.max(atMicros, fromMicros)
    const leftMicros = forMicros === undefined ? undefined : atMicros + forMicros - startMicros
    if (atMicros > toMicros || (leftMicros ?? 1) <= 0) return []
    return { action, atMicros: startMicros - fromMicros, forMicros: leftMicros }
  })
}
