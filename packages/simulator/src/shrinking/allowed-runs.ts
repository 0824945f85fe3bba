import type { Micros, NodeId } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { nodesThat, tolerates } from '@quorate/protocol-api/system-model/node-faults'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import type { Experiment } from '../experiments/experiment.ts'
import { excessStakeOf } from '../experiments/plan/faulty-stake.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import { withDrawnSettings } from '../experiments/scenario/drawn-settings.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { brokenAssumptionsOf } from '../experiments/verdict/broken-assumptions.ts'
import { definitionOf } from '../simulation/faults/fault-table.ts'
import { dropsNothing } from '../simulation/faults/missed-fault.ts'
import { defaultDelayBound, delayPatternOf } from '../simulation/network/synchrony.ts'

/** The settings that say which system is tested, as far as the user has set them. */
export type KeptSettings = { readonly [K in 'nodes' | 'parameters']?: Scenario[K] | undefined }

/**
 * Decides which runs may replace a failing one. A run that breaks a protocol within its system model must not be
 * shrunk to one that would break any protocol, or to one that shows a bug of another configuration.
 */
export class AllowedRuns {
  readonly #nodes: number
  readonly #sizes: ClusterSizes
  readonly #keepsNodes: boolean
  readonly #parameters: readonly (readonly [string, number])[]
  /** Undefined if the protocol's timeouts do not depend on Δ. */
  readonly #boundMicros: Micros | undefined
  readonly #hasExcessFaults: boolean
  readonly #breaksAssumptions: boolean

  /** @param kept by default, the parameters that neither chaos nor a planted bug has chosen */
  constructor(original: Experiment, kept: KeptSettings = keptByDefault(original.plan)) {
    const { plan } = original
    this.#nodes = plan.nodes
    this.#sizes = new ClusterSizes(plan.protocol)
    this.#keepsNodes = kept.nodes !== undefined
    this.#parameters = Object.entries(kept.parameters ?? {})
    this.#boundMicros = mustKeepBound(plan) ? defaultDelayBound(plan.network) : undefined
    this.#hasExcessFaults = hasExcessFaults(plan)
    this.#breaksAssumptions = breaksAssumptions(original)
  }

  /** Whether a run is worth trying. */
  allowsPlan(plan: Plan): boolean {
    const { nodes, scenario, network } = plan
    return (
      (this.#boundMicros === undefined || this.#boundMicros === defaultDelayBound(network)) &&
      (nodes === this.#nodes || (!this.#keepsNodes && this.#sizes.allows(nodes))) &&
      this.#parameters.every(([name, value]) => scenario.parameters?.[name] === value) &&
      (this.#hasExcessFaults || !hasExcessFaults(plan))
    )
  }

  /** Which nodes a fault hits may be known only after the run. */
  allowsRun(experiment: Experiment): boolean {
    return (
      (this.#breaksAssumptions || !breaksAssumptions(experiment)) &&
      !hasDropWithoutCrash(experiment)
    )
  }
}

/** On another network, the timeouts of a synchronous protocol could fail only because they were set for this one. */
function mustKeepBound({ protocol, synchrony }: Plan): boolean {
  const isOfUser = userProtocolNamed(protocol.name) !== undefined
  return hasDelayBound(protocol) && (isOfUser || delayPatternOf(synchrony) !== undefined)
}

function keptByDefault({ scenario, mutant }: Plan): KeptSettings {
  const { parameters = {}, ...others } = scenario
  const chosen = { ...withDrawnSettings(others).parameters, ...mutant?.parameters }
  const given = Object.entries(parameters).filter(([name, value]) => chosen[name] !== value)
  return { parameters: Object.fromEntries(given) }
}

function breaksAssumptions({ plan, faults }: Experiment): boolean {
  return brokenAssumptionsOf(plan, faults.injected).length > 0
}

/** Such a `drop-sent` has no effect, but would mislead the reader of a shrunk run. */
function hasDropWithoutCrash({ faults: { injected } }: Experiment): boolean {
  const crashed = injected.flatMap(({ action, nodes }) =>
    definitionOf(action).keeps === 'down' ? nodes : [],
  )
  return injected.some(
    (fault) => dropsNothing(fault) && !fault.nodes.some((node) => crashed.includes(node)),
  )
}

/** Byzantine nodes are faulty, and so are crashed nodes that cannot restart. */
function hasExcessFaults(plan: Plan): boolean {
  const { byzantine, faults, nodes, protocol } = plan
  if (plan.stakes) return excessStakeOf(plan, byzantine.keys()) !== undefined
  const stopping = nodesThat('stop', protocol, nodes)
  const faulty: NodeId[] = [...byzantine.keys()]
  for (const { action } of stopping.length > 0 ? faults : []) {
    if (action.kind !== 'crash') continue
    if (action.target.kind !== 'nodes') return true
    for (const node of action.target.nodes) if (stopping.includes(node)) faulty.push(node)
  }
  return !tolerates(protocol, nodes, faulty)
}
