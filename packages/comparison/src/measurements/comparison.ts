import { sourceOf } from '@quorate/simulator/experiments/scenario/network-source'
import { within } from '@quorate/simulator/experiments/scenario/scenario'
import { type Assumptions, assumptionsOf, inTypedOrder } from './assumptions.ts'
import { chainFigures } from './chain-figures.ts'
import type { Compared, PlacedLeader } from './compared.ts'
import type { ComparisonSettings } from './comparison-settings.ts'
import {
  clientRegionsOf,
  type Deployment,
  deploymentOf,
  votingNodesOf,
  withLeaderIn,
} from './deployment.ts'
import { faultFigures } from './fault-figures.ts'
import { chooseLeader } from './latency.ts'
import { logFigures } from './log-figures.ts'
import { lossesOf } from './losses.ts'
import type { PlacedSettings, SimulatedPlacement } from './place.ts'
import { hasStableLeader } from './placed-leader.ts'
import { worstOf } from './run-verdict.ts'
import { regionCountOf, zonesAmong, zonesOf } from './zones.ts'

/** A real system, such as etcd, that was named in place of its protocol. */
export interface NamedSystem {
  readonly name: string
  /** The protocol that was simulated for it. */
  readonly protocol: string
  /** The settings that its name has set, because the options left them out. */
  readonly defaults: {
    readonly parameters: { readonly [name: string]: number }
    readonly readFrom?: 'lease'
  }
  /** How to make the system keep its leader in one location. Absent if no such setting is known. */
  readonly leaderPreference?: string
  /** The system's vendor requires the round trips between its nodes to be shorter than this. */
  readonly maxRoundTripMs?: number
}

/** The output of `quorate compare --json`. */
export interface Comparison {
  readonly schema: 'quorate.compare/1'
  readonly nodes: number
  /** The name of the network, or of its file. */
  readonly network: string
  /** The number of regions in the whole network, including those without nodes. The zones of a region count as one. */
  readonly networkRegions: number
  /** Each node's region. */
  readonly placement: readonly string[]
  /** The zones that have nodes or clients, by region. Absent unless `zones` was given. */
  readonly zones?: { readonly [region: string]: readonly string[] }
  /** With `place`: the placement that was chosen, and then the runners-up. */
  readonly placements?: readonly SimulatedPlacement[]
  /**
   * A note for each real system, such as etcd, that was named in place of its protocol. The note says what the figures
   * leave out.
   */
  readonly notes?: readonly string[]
  /** The real systems that were named in place of their protocols. */
  readonly systems?: readonly NamedSystem[]
  /** The default protocols that were left out because they do not fit this cluster, each with the reason. */
  readonly leftOut?: { readonly [protocol: string]: string }
  readonly seed: number
  readonly risk: number
  readonly attackerShare: number
  readonly assumptions: Assumptions
  readonly protocols: readonly Compared[]
  readonly wallSeconds: number
}

/** Runs all the measurements of a comparison for one protocol. */
export function compared(
  name: string,
  settings: ComparisonSettings,
  progress: (part: string) => void = () => {},
): Compared {
  return columnOf(name, settings, 'all', progress)
}

/** Which measurements a comparison takes. Without the loss of regions, `regionLoss` and `losses` are empty. */
export type Measurements = 'all' | 'without region loss'

/** Like `compared`, for a report that may not need all measurements. */
export function columnOf(
  name: string,
  settings: PlacedSettings,
  measurements: Measurements,
  progress: (part: string) => void,
): Compared {
  const unplaced = deploymentOf(name, settings)
  const { protocol } = unplaced
  progress(hasStableLeader(protocol) ? 'the leader’s region' : 'starting')
  const leader = hasStableLeader(protocol) ? leaderOf(name, unplaced, settings) : undefined
  const deployment = leader ? withLeaderIn(unplaced, leader.region) : unplaced
  const figures =
    protocol.shape === 'chain'
      ? chainFigures(deployment, settings)
      : logFigures(deployment, settings, progress)
  progress('faults')
  const { figures: faults, trials, timeouts } = faultFigures(deployment, figures.finality)
  const losesRegions = measurements === 'all'
  if (losesRegions) progress('the loss of each region')
  const { regionLoss, losses } = losesRegions
    ? lossesOf(deployment, zonesOf(settings), trials, figures)
    : { regionLoss: {}, losses: [] }
  return {
    ...declaredBy(deployment),
    ...(leader && { leader }),
    ...figures,
    ...faults,
    regionLoss,
    losses,
    faultTimeouts: timeouts,
    ...worstOf([figures, ...Object.values(faults), ...losses]),
  }
}

function leaderOf(name: string, deployment: Deployment, settings: PlacedSettings): PlacedLeader {
  const { leader, placedLeader, protocols } = settings
  const tried = within('leader: ', () => chooseLeader(deployment, leader))
  return placedLeader !== undefined && name === protocols[0]
    ? { ...tried, region: placedLeader }
    : tried
}

/**
 * Puts the columns of a comparison together with its settings.
 * @param protocols the result of `compared` for each of the settings' protocols
 */
export function comparisonOf(
  settings: ComparisonSettings,
  protocols: readonly Compared[],
  wallSeconds: number,
): Comparison {
  const { network, seed, risk, attackerShare } = settings
  const deployment = deploymentOf(settings.protocols[0] as string, settings)
  const placement = inTypedOrder(deployment, settings, deployment.regionOfNode)
  const zones = zonesOf(settings)
  return {
    schema: 'quorate.compare/1',
    nodes: deployment.scenario.nodes,
    network:
      typeof network === 'string'
        ? network
        : (sourceOf(network) ?? (network.name as string | undefined) ?? 'custom'),
    networkRegions: regionCountOf(settings),
    placement,
    ...(zones && { zones: zonesAmong(zones, [...placement, ...clientRegionsOf(deployment)]) }),
    seed,
    risk,
    attackerShare,
    assumptions: assumptionsOf(deployment, settings),
    protocols,
    wallSeconds,
  }
}

function declaredBy(deployment: Deployment) {
  const { protocol, scenario } = deployment
  const { title, family, axes, faults, synchrony, synchronyNote, resilience } = protocol
  const { bound, note } = resilience
  const maximumFaulty = resilience.maximumFaulty(votingNodesOf(deployment))
  return {
    protocol: scenario.protocol,
    title,
    family,
    ...(axes && { axes }),
    faults,
    synchrony,
    ...(synchronyNote !== undefined && { synchronyNote }),
    tolerance: { bound, maximumFaulty, ...(note !== undefined && { note }) },
  }
}
