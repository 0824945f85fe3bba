import { crashModelsOf } from '@quorate/protocol-api/system-model/node-faults'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Experiment } from '../experiments/experiment.ts'
import { byzantineOf, faultsEndOf } from '../experiments/plan/derived-settings.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import type { Fault, FaultAction } from '../simulation/faults/fault.ts'
import type { InjectedFault } from '../simulation/faults/fault-driver.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { isMomentary } from '../simulation/faults/fault-table.ts'
import { dropsNothing } from '../simulation/faults/missed-fault.ts'
import { defaultDelayBound } from '../simulation/network/synchrony.ts'

/**
 * The scenario of a finished run, with every drawn or derived value made explicit: the injected faults and
 * their nodes, the Byzantine nodes, and every setting that depends on another. It gives the same run, event
 * for event, up to its end. But chaos no longer heals the run, so progress is required once the last fault is
 * over.
 */
export function explicitScenario(experiment: Experiment): Scenario {
  const { plan, requests, world: simulator } = experiment
  const { scenario } = plan
  const { until: _until, interventions: _interventions, ...rest } = scenario
  return withoutEmptySettings(
    {
      ...rest,
      seed: plan.seed,
      nodes: plan.nodes,
      ...(typeof scenario.network === 'object' ? {} : { network: plan.network.name }),
      faults: explicitFaultsOf(experiment).map(formatFault),
      ...(requests && { requests: requests.explicit() }),
      chaos: false,
      byzantine: byzantineOf(plan),
      for: formatDuration(Math.max(plan.endMicros, simulator.nowMicros)),
      workload: scenario.workload ?? plan.workload,
      ...(plan.workload === 'none' ? {} : { clients: plan.clients }),
      parameters: decidedParameters(plan),
    },
    plan,
  )
}

/** The faults of a run as they were injected. */
export function explicitFaultsOf(
  { plan, faults }: Experiment,
  injected = faults.injected,
): Fault[] {
  return injected.flatMap((injection) => explicitFaults(injection, plan))
}

/**
 * The scenario without its empty settings. An empty one stays if the planted bug has a value for
 * it, which would apply otherwise. Without chaos, its kinds of fault are removed too.
 */
export function withoutEmptySettings(scenario: Scenario, { mutant }: Plan): Scenario {
  const defaults = (mutant?.scenario ?? {}) as Partial<Scenario>
  const isEmpty = (value: unknown) =>
    value === undefined ||
    value === false ||
    (typeof value === 'object' && value !== null && Object.keys(value).length === 0)
  const { randomFaults: _, ...withoutKinds } = scenario
  const said = Object.entries(scenario.chaos ? scenario : withoutKinds).filter(
    // An empty list of steps stays: it means that nothing happens.
    ([name, value]) =>
      !isEmpty(value) || name === 'steps' || (Object.hasOwn(defaults, name) && value !== undefined),
  )
  return Object.fromEntries(said) as unknown as Scenario
}

/**
 * The parameters that were given, and those that the network, the number of nodes or a planted bug
 * decides.
 */
function decidedParameters(plan: Plan): { [name: string]: number } {
  const { parameters, node, protocol, scenario, mutant, network, nodes } = plan
  const declared = node.schema.parameters
  const decided = {
    ...protocol.defaultParameters?.(nodes, defaultDelayBound(network), scenario.parameters ?? {}),
    ...mutant?.parameters,
    ...scenario.parameters,
  }
  return Object.fromEntries(
    Object.entries(parameters).filter(
      ([name, value]) => Object.hasOwn(decided, name) || value !== declared[name]?.initial,
    ),
  )
}

/**
 * A fault as it was injected: the nodes that it hit, and its duration until chaos healed it. A fault that hit
 * no node is dropped.
 */
function explicitFaults(injection: InjectedFault, plan: Plan): Fault[] {
  const action = resolvedAction(injection)
  if (!action || dropsNothing(injection)) return []
  const { atMicros } = injection
  if (isMomentary(action)) return [{ action, atMicros, forMicros: undefined }]
  const healedMicros = plan.chaos ? faultsEndOf(plan) : Number.POSITIVE_INFINITY
  const leftMicros = Math.max(0, healedMicros - atMicros)
  const crashModels = action.kind === 'crash' ? crashModelsOf(plan.protocol, plan.nodes) : []
  const isPermanent = injection.nodes.some((node) => crashModels[node] === 'stop')
  const outlivesHealing = isPermanent || 'message' in action
  const maxMicros = outlivesHealing ? Number.POSITIVE_INFINITY : leftMicros
  const forMicros = Math.min(injection.forMicros ?? Number.POSITIVE_INFINITY, maxMicros)
  return [{ action, atMicros, forMicros: Number.isFinite(forMicros) ? forMicros : undefined }]
}

/** The action with its target as node ids; undefined if it hit no node and no message, or separated no nodes. */
function resolvedAction({ action, nodes, arrivesMicros }: InjectedFault): FaultAction | undefined {
  if ('message' in action) return arrivesMicros === undefined ? undefined : action
  if (action.kind === 'cut' && (action.from.length === 0 || action.to.length === 0))
    return undefined
  if (action.kind === 'partition') {
    const groups = action.groups.filter((group) => group.length > 0)
    return groups.length < 2 ? undefined : { ...action, groups }
  }
  if (!('target' in action)) return action
  return nodes.length === 0 ? undefined : { ...action, target: { kind: 'nodes', nodes } }
}
