import { staggeredWorkloads } from '@quorate/jobs/settings/store-bugs'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { maxOf, microsPerSecond } from '@quorate/protocol-api'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { nodesThat, toleratedAmong } from '@quorate/protocol-api/system-model/node-faults'
import { drawChaos } from '../../simulation/faults/chaos.ts'
import type { Fault, FaultAction } from '../../simulation/faults/fault.ts'
import type { Simulator } from '../../simulation/simulator.ts'
import { formatStrategy } from '../scenario/format-strategy.ts'
import { type Disruption, defaultProgressBoundMicros } from '../verdict/progress.ts'
import type { Plan } from './plan.ts'
import { chaosAssumptionsOf, chosenFaultKinds } from './random-faults.ts'

/** The share of a chaos run in which faults are injected. The rest is healed, and must make progress. */
export const faultyShare = 0.6

/** The time at which a run's faults are over, and progress is required. */
export function faultsEndOf(plan: Plan): Micros {
  const turns = [...plan.byzantine.values()].map(({ sinceMicros = 0 }) => sinceMicros)
  return maxOf([healingMicrosOf(plan), ...turns])
}

/**
 * The time at which chaos heals a run. A node that turns Byzantine later does not change it, so that the run
 * up to then stays the same.
 */
export function healingMicrosOf(plan: Plan): Micros {
  // The end of a triggered fault is known only once it is injected.
  const timed = plan.faults.filter(({ chain }) => !chain)
  const ends = timed.map((fault) => fault.atMicros + (fault.forMicros ?? 0))
  const gst = plan.synchrony.kind === 'partial' ? plan.synchrony.gstMicros : 0
  const isFaulty = plan.chaos || staggeredWorkloads.includes(plan.scenario.workload ?? '')
  const chaos = isFaulty ? Math.round(plan.endMicros * faultyShare) : 0
  return maxOf([0, gst, chaos, ...ends])
}

/** A gap of this many block intervals has probability e^-60, and only 0.2% with a tenth of the hash power or stake. */
const progressBoundIntervals = 60

/** After `faultsEndOf`, no wait for a reply, a decision or a block may be this long. */
export function progressBoundOf(plan: Plan): Micros {
  const { protocol, parameters, nodes } = plan
  const neededMicros = protocol.recoveryMicros?.(parameters, nodes, faultsEndOf(plan)) ?? 0
  const blocksMicros = Math.round(progressBoundIntervals * (blockIntervalOf(plan) ?? 0))
  const baseMicros = Math.max(defaultProgressBoundMicros, neededMicros, blocksMicros)
  return baseMicros + pausesWithinBoundMicros(plan)
}

/** The default bound leaves a client time for about this many requests that get no reply. */
const requestsWithinBound = 30

/**
 * A client of a protocol's own commands may give up, pause, and then ask another node that is down. It also pauses
 * between the commands of a session. Long pauses must not count against the protocol.
 */
function pausesWithinBoundMicros({ workload, thinkMicros = 0 }: Plan): Micros {
  return workload === 'commands' && thinkMicros > microsPerSecond
    ? requestsWithinBound * thinkMicros
    : 0
}

/** Names the disruption that ends at `faultsEndOf`, for messages. */
export function lastDisruptionOf(plan: Plan): Disruption {
  if (faultsEndOf(plan) === 0 && plan.faults.length === 0) return 'the start'
  const withoutFaults = faultsEndOf({ ...plan, faults: [], chaos: false })
  return faultsEndOf(plan) > withoutFaults || plan.synchrony.kind !== 'partial'
    ? 'the last fault'
    : 'the network became timely'
}

/** The faults that chaos draws, about twenty in a run. */
export function chaosOf(plan: Plan, simulator: Simulator): Fault[] {
  if (!plan.chaos) return []
  const untilMicros = Math.round(plan.endMicros * faultyShare)
  const { protocol, nodes } = plan
  const byzantine = [...plan.byzantine.keys()].filter(
    (node) => plan.byzantine.get(node)?.sinceMicros === undefined,
  )
  const stopping = new Set(nodesThat('stop', protocol, nodes))
  const stoppingAmong = (order: readonly NodeId[]) => {
    const candidates = order.filter((node) => stopping.has(node))
    return toleratedAmong(protocol, nodes, candidates, byzantine)
  }
  return drawChaos(simulator.faultRandom.split('chaos'), {
    nodes: plan.nodes,
    untilMicros,
    paceMicros: untilMicros / 20,
    leader: plan.protocol.leader,
    ...chaosAssumptionsOf(plan),
    kinds: chosenFaultKinds(plan.scenario),
    stoppingAmong: stopping.size > 0 ? stoppingAmong : undefined,
    longestOutageMicros: plan.protocol.longestOutageMicros?.(plan.parameters),
  })
}

/** Each node's hash rate. Initially, they together find blocks at the target interval. */
export function hashesPerSecondOf(plan: Plan): number[] {
  const total = plan.protocol.initialHashesPerSecond?.(plan.parameters) ?? 0
  return plan.hashShares.map((share) => share * total)
}

/**
 * The drift of the clocks: that of quartz clocks, but at most what the protocol tolerates. A chain's run
 * lasts weeks, in which such clocks would diverge by minutes, so there they are assumed to be synchronized.
 */
export function clockDriftPpmOf(plan: Plan): number {
  return plan.protocol.shape === 'chain' ? 0 : Math.min(100, plan.protocol.clocks.largestDriftPpm)
}

/** The Byzantine nodes, in the syntax of a scenario. */
export function byzantineOf({ byzantine }: Plan): string[] {
  return [...byzantine]
    .sort(([left], [right]) => left - right)
    .map(([node, strategy]) => `${node}=${formatStrategy(strategy)}`)
}

/** The scenario to store for a run. It states the Byzantine nodes that chaos drew, since a release may draw others. */
export function statedScenario(plan: Plan): Plan['scenario'] {
  const { scenario, chaos } = plan
  return chaos ? { ...scenario, byzantine: scenario.byzantine ?? byzantineOf(plan) } : scenario
}

/** Whether a fault of the run targets single messages, which then need names. */
export function reachesMessages(plan: Plan): boolean {
  return actionsOf(plan).some((action) => 'message' in action)
}

/** Whether the scenario has a fault of this kind. */
export function hasFault(plan: Plan, kind: FaultAction['kind']): boolean {
  return actionsOf(plan).some((action) => action.kind === kind)
}

/** The actions of the scenario's faults and interventions. */
export function actionsOf({ faults, interventions, timedInterventions }: Plan): FaultAction[] {
  const all = [...faults, ...interventions.map(({ fault }) => fault), ...timedInterventions]
  return all.map(({ action }) => action)
}
