import type { Micros } from '../../model/index.ts'
import { greatestOf } from '../../model/index.ts'
import { drawChaos } from '../../simulator/faults/chaos.ts'
import type { Fault, FaultAction } from '../../simulator/faults/fault.ts'
import { defaultDelayBound } from '../../simulator/network/synchrony.ts'
import type { World } from '../../simulator/world.ts'
import { formatStrategy } from '../scenario/byzantine-spec.ts'
import { type Disruption, defaultProgressBoundMicros } from '../verdict/progress.ts'
import type { Plan } from './plan.ts'

/** The share of a chaos run in which faults strike; in the rest it heals, and progress is demanded. */
export const faultyShare = 0.6

/** When the faults of a run are over, and progress is demanded. */
export function faultsEndOf(plan: Plan): Micros {
  const turns = [...plan.byzantine.values()].map(({ sinceMicros = 0 }) => sinceMicros)
  return greatestOf([healingMicrosOf(plan), ...turns])
}

/**
 * When chaos heals a run. A node that begins to lie later does not change that, so that all before it
 * stays as it was.
 */
export function healingMicrosOf(plan: Plan): Micros {
  // When a triggered fault ends is known only once it has struck.
  const timed = plan.faults.filter(({ chain }) => !chain)
  const ends = timed.map((fault) => fault.atMicros + (fault.forMicros ?? 0))
  const gst = plan.synchrony.kind === 'partial' ? plan.synchrony.gstMicros : 0
  const chaos = plan.chaos ? Math.round(plan.endMicros * faultyShare) : 0
  return greatestOf([0, gst, chaos, ...ends])
}

/** How long after `faultsEndOf` every client must be served. */
export function progressBoundOf(plan: Plan): Micros {
  const { protocol, parameters, nodes } = plan
  const neededMicros = protocol.recoveryMicros?.(parameters, nodes, faultsEndOf(plan)) ?? 0
  return Math.max(defaultProgressBoundMicros, neededMicros)
}

/** What it is that is over at `faultsEndOf`. */
export function lastDisruptionOf(plan: Plan): Disruption {
  if (faultsEndOf(plan) === 0 && plan.faults.length === 0) return 'the start'
  const withoutFaults = faultsEndOf({ ...plan, faults: [], chaos: false })
  return faultsEndOf(plan) > withoutFaults || plan.synchrony.kind !== 'partial'
    ? 'the last fault'
    : 'the network became timely'
}

/** The faults that chaos draws, about twenty in a run. */
export function chaosOf(plan: Plan, world: World): Fault[] {
  if (!plan.chaos) return []
  const untilMicros = Math.round(plan.endMicros * faultyShare)
  const strategies = [...plan.byzantine.values()]
  const byzantineFromTheStart = strategies.filter((one) => one.sinceMicros === undefined).length
  return drawChaos(world.faultRandom.split('chaos'), {
    nodes: plan.nodes,
    untilMicros,
    paceMicros: untilMicros / 20,
    leader: plan.protocol.leader,
    assumes: plan.protocol,
    maxCrashes: Math.max(
      0,
      plan.protocol.resilience.maximumFaulty(plan.nodes) - byzantineFromTheStart,
    ),
    longestOutageMicros: plan.protocol.longestOutageMicros?.(plan.parameters),
    maxClockJumpMicros: plan.protocol.clocks.largestJumpMicros,
  })
}

/**
 * How long a client waits for an answer before it asks another node. With varied requests that is a
 * few round trips, or one lost request would keep a client out of most of a short run.
 */
export function clientTimeoutOf({ variedRequests, network }: Plan, defaultMicros: Micros): Micros {
  if (!variedRequests) return defaultMicros
  return Math.min(defaultMicros, Math.max(100_000, Math.round(4 * defaultDelayBound(network))))
}

/** Each node's hash power. Together they find blocks at the target spacing at first. */
export function hashesPerSecondOf(plan: Plan): number[] {
  const total = plan.protocol.initialHashesPerSecond?.(plan.parameters) ?? 0
  return plan.hashShares.map((share) => share * total)
}

/**
 * How fast clocks drift apart: as fast as quartz clocks do, but no faster than the protocol
 * tolerates. A chain's run lasts weeks, in which such clocks would differ by minutes, so there they
 * are kept right from outside.
 */
export function clockDriftPpmOf(plan: Plan): number {
  return plan.protocol.shape === 'chain' ? 0 : Math.min(100, plan.protocol.clocks.largestDriftPpm)
}

/** The nodes that do not follow the protocol, as a scenario has them. */
export function byzantineOf({ byzantine }: Plan): string[] {
  return [...byzantine]
    .sort(([left], [right]) => left - right)
    .map(([node, strategy]) => `${node}=${formatStrategy(strategy)}`)
}

/** Whether a fault of the run is aimed at single messages, which then need names. */
export function reachesMessages(plan: Plan): boolean {
  return actionsOf(plan).some((action) => 'message' in action)
}

/** Whether the scenario has a fault of this kind. */
export function hasFault(plan: Plan, kind: FaultAction['kind']): boolean {
  return actionsOf(plan).some((action) => action.kind === kind)
}

function actionsOf({ faults, interventions, timedInterventions }: Plan): FaultAction[] {
  const all = [...faults, ...interventions.map(({ fault }) => fault), ...timedInterventions]
  return all.map(({ action }) => action)
}
