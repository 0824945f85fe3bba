import { ScenarioError } from '@quorate/simulator/experiments/scenario/scenario'
import { optimalPlacements } from '../placement/placement-exact-search.ts'
import type { PlacementFormula } from '../placement/placement-formula.ts'
import {
  bestAfterLosses,
  equallyFastGroups,
  isBetterAfterSomeLoss,
  type Placement,
} from '../placement/placement-order.ts'
import { placementProblemOf } from '../placement/placement-problem.ts'
import { rankPlacements } from '../placement/placement-search.ts'
import type { ComparisonSettings } from './comparison-settings.ts'
import { type Deployment, deploymentOf, withLeaderIn } from './deployment.ts'
import { chooseLeader, measureLatency } from './latency.ts'
import { type LossCase, lossCasesOf } from './loss-cases.ts'
import { type LatencyAfterLoss, latenciesAfter } from './loss-latency.ts'
import { hasStableLeader } from './placed-leader.ts'
import { type Zones, zonesOf } from './zones.ts'

/**
 * A placement that survives the loss of any one node, zone or region, with its simulated latencies. If no placement
 * survives the loss of a region, the latency of `worstCase` is infinite, which is null in JSON.
 */
export interface SimulatedPlacement {
  /** The number of nodes in each region that has any. */
  readonly regions: { readonly [region: string]: number }
  /** The best region for a stable leader. */
  readonly leader?: string
  /** The mean over the clients of their regions' median latency. */
  readonly meanLatencyMs: number
  /** The same while the region is down whose loss costs most. If it had the leader, with the worst leader that an election can bring. */
  readonly worstCase: { readonly lostRegion: string; readonly meanLatencyMs: number }
  /** Likewise for one zone. Absent without zones. */
  readonly worstZoneLoss?: { readonly lostZone: string; readonly meanLatencyMs: number }
  /** The mean while the one node is down whose loss costs most. If it was the leader, with the best next leader, as after a planned restart. */
  readonly worstNodeLoss: { readonly lostIn: string; readonly meanLatencyMs: number }
  /**
   * Whether the search has shown that no placement is as fast, no worse after any of these losses, and better after one.
   * The loss of a zone or region counts both with the worst and with the best next leader.
   */
  readonly isOptimal: boolean
}

/** The settings that `place` returns. */
export interface PlacedSettings extends ComparisonSettings {
  /** The first protocol's leader. Another may be as fast, and so win by chance in a simulation, but have other losses. */
  readonly placedLeader?: string | undefined
}

/** A placement whose latency without faults has been simulated. */
interface Candidate
  extends Pick<SimulatedPlacement, 'regions' | 'leader' | 'meanLatencyMs' | 'isOptimal'> {
  readonly deployment: Deployment
}

/** What a real system requires of its placement. */
interface PlacedSystem {
  readonly name: string
  readonly maxRoundTripMs?: number
}

const shownPlacements = 3
/** Where the formula is only a rough guide, more are simulated. */
const roughPlacements = 6

/**
 * Ranks the placements of the first protocol by a formula, and simulates the best few. Where the formula is exact, its
 * order stands, whatever the noise of the simulation.
 * @param system the real system that the protocol stands for
 * @returns those, best first, and the settings with the best as their regions
 * @throws ScenarioError
 */
export function place(
  settings: ComparisonSettings,
  size: number,
  progress?: (part: string) => void,
  system?: PlacedSystem,
) {
  const problem = placementProblemOf(settings, size, system?.maxRoundTripMs)
  const { protocol, regions, clientsIn } = problem
  const isExact = protocol.family === 'crash' && hasStableLeader(protocol)
  const ranked = rankedPlacements(problem, size, isExact)
  if (ranked.length === 0) throw noPlacementError(size, system)
  const placed = (counts: SimulatedPlacement['regions']): ComparisonSettings => ({
    ...settings,
    place: undefined,
    candidates: undefined,
    nodes: size,
    regions: counts,
    clientsIn,
  })
  const simulated = ranked.map(({ nodes, leader, isOptimal = false }, rank): Candidate => {
    progress?.(`simulating placement ${rank + 1} of ${ranked.length}`)
    const counts = Object.fromEntries(
      nodes.map((region) => [
        regions[region] as string,
        nodes.filter((one) => one === region).length,
      ]),
    )
    const deployment = deploymentOf(settings.protocols[0] as string, placed(counts))
    const leaderIn = leader === undefined ? undefined : regions[leader]
    return { regions: counts, ...faultFreeLatencyOf(deployment, leaderIn), isOptimal }
  })
  const zones = zonesOf(settings)
  const groups = isExact
    ? simulated.map((one) => [one])
    : [...equallyFastGroups(simulated, ({ meanLatencyMs }) => meanLatencyMs)]
  const bestOfGroups = groups.slice(0, shownPlacements).map((group, rank) => {
    progress?.(`the losses of placement ${rank + 1}`)
    return bestAfterLosses(
      group.map((one) => withLosses(one, zones)),
      lossesOf,
    )
  })
  const placements = withUsefulRunnersUpFirst(bestOfGroups)
  const best = placements[0] as SimulatedPlacement
  const chosen: PlacedSettings = { ...placed(best.regions), placedLeader: best.leader }
  return { placements, settings: chosen }
}

/** The best placements that survive the loss of a region. If there are none, those that survive the loss of a zone. */
function rankedPlacements(
  { formula, zoneFormula, candidates }: ReturnType<typeof placementProblemOf>,
  size: number,
  isExact: boolean,
): readonly { nodes: Placement; leader?: number; isOptimal?: boolean }[] {
  const rank = (one: PlacementFormula) =>
    isExact
      ? optimalPlacements(one, candidates, size, shownPlacements)
      : rankPlacements(one, candidates, size, roughPlacements)
  const regions = new Set(candidates.map((location) => formula.regionOf[location])).size
  const acrossRegions = regions * formula.maxFaulty >= size ? rank(formula) : []
  return acrossRegions.length === 0 && zoneFormula ? rank(zoneFormula) : acrossRegions
}

function noPlacementError(size: number, system: PlacedSystem | undefined): ScenarioError {
  return new ScenarioError(
    system?.maxRoundTripMs === undefined
      ? `place: too few pairs of these regions are measured to place ${size} nodes: add round trips, or place fewer`
      : `place: ${system.name} requires round trips below ${system.maxRoundTripMs} ms between its nodes, but too few of these locations are so close: give a table of the zones of one region with --network`,
  )
}

function faultFreeLatencyOf(deployment: Deployment, leaderIn: string | undefined) {
  if (!hasStableLeader(deployment.protocol))
    return {
      deployment,
      meanLatencyMs: measureLatency(deployment).meanLatencyMs,
    }
  const { region: leader, meanLatencyByRegionMs } = chooseLeader(deployment, leaderIn)
  return {
    deployment: withLeaderIn(deployment, leader),
    leader,
    meanLatencyMs: meanLatencyByRegionMs[leader] as number,
  }
}

/** A runner-up gives the reader a choice only if it is better than the first placement after some loss. */
function withUsefulRunnersUpFirst(placements: readonly SimulatedPlacement[]): SimulatedPlacement[] {
  const [best, ...others] = placements as [SimulatedPlacement, ...SimulatedPlacement[]]
  const useful = others.filter((one) => isBetterAfterSomeLoss(lossesOf(one), lossesOf(best)))
  return [best, ...useful, ...others.filter((one) => !useful.includes(one))]
}

function lossesOf({ worstNodeLoss, worstZoneLoss, worstCase }: SimulatedPlacement): number[] {
  return [worstNodeLoss, worstZoneLoss ?? worstCase, worstCase].map((loss) => loss.meanLatencyMs)
}

function withLosses(
  { deployment, ...figures }: Candidate,
  zones: Zones | undefined,
): SimulatedPlacement {
  const maxFaulty = deployment.protocol.resilience.maximumFaulty(deployment.scenario.nodes)
  // A node, its zone and its region may be the same loss.
  const measured = new Map<string, LatencyAfterLoss[]>()
  const cases = lossCasesOf(deployment, zones).map(({ kind, name, lost }) => {
    if (lost.length > maxFaulty) return { kind, name, meanLatencyMs: Number.POSITIVE_INFINITY }
    const latencies = measured.get(lost.join()) ?? latenciesAfter(deployment, lost)
    measured.set(lost.join(), latencies)
    const { meanLatencyMs } = latencies.at(kind === 'node' ? 0 : -1) as LatencyAfterLoss
    return { kind, name, meanLatencyMs }
  })
  const worstLoss = (kind: LossCase['kind']) =>
    cases
      .filter((one) => one.kind === kind)
      .reduce((worst, one) => (one.meanLatencyMs > worst.meanLatencyMs ? one : worst))
  const [node, zone, region] = [worstLoss('node'), zones && worstLoss('zone'), worstLoss('region')]
  return {
    ...figures,
    worstCase: { lostRegion: region.name, meanLatencyMs: region.meanLatencyMs },
    ...(zone && { worstZoneLoss: { lostZone: zone.name, meanLatencyMs: zone.meanLatencyMs } }),
    worstNodeLoss: { lostIn: node.name, meanLatencyMs: node.meanLatencyMs },
  }
}
