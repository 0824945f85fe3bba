import type { Protocol } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols/catalogue'
import { wholeNetworkOf } from '@quorate/simulator/experiments/plan/plan-network'
import { ScenarioError, within } from '@quorate/simulator/experiments/scenario/scenario'
import { parseRegionList } from '../measurements/client-regions.ts'
import type { ComparisonSettings } from '../measurements/comparison-settings.ts'
import { type Zones, zonesOf } from '../measurements/zones.ts'
import { PlacementFormula } from './placement-formula.ts'

/** Every run has clients in each of their regions, and a placement takes dozens of runs. */
const maxClientRegions = 100

/**
 * `formula` allows only placements that survive the loss of a region. `zoneFormula` treats each zone as a region.
 * @throws ScenarioError if the settings do not fit together, or no placement survives
 */
export function placementProblemOf(
  settings: ComparisonSettings,
  size: number,
  maxRoundTripMs = Number.POSITIVE_INFINITY,
) {
  const { protocol } = within('', () => variantNamed(settings.protocols[0] ?? ''))
  checkPlaceable(protocol, settings)
  const network = wholeNetworkOf({ protocol: protocol.name, network: settings.network }, protocol)
  const { regions } = network
  const zones = zonesOf(settings)
  const allowed = within('candidates: ', () =>
    parseRegionList(
      settings.candidates ?? Object.fromEntries(regions.map((name) => [name, 1])),
      regions,
      zones,
    ),
  )
  if (allowed.some(({ share }) => share !== allowed[0]?.share))
    throw new ScenarioError('candidates: they have no weights: give those in --clients-in')
  const { clientsIn } = settings
  const clients =
    clientsIn === undefined
      ? allowed
      : within('clientsIn: ', () => parseRegionList(clientsIn, regions, zones))
  if (clients.length > maxClientRegions)
    throw new ScenarioError(
      `place: clients in ${clients.length} regions are too many to simulate: name at most ${maxClientRegions} with --clients-in`,
    )
  const formulaWith = (grouped: Zones | undefined) =>
    new PlacementFormula(protocol, size, network, clients, grouped, maxRoundTripMs)
  const formula = formulaWith(zones)
  const zoneFormula = formula.hasZones ? formulaWith(undefined) : undefined
  const candidates = allowed
    .map(({ region }) => region)
    .filter((region) => Number.isFinite(formula.reachMs(region)))
    .sort((one, other) => one - other)
  checkSurvivable(protocol, size, formula, candidates, allowed.length)
  const weights = Object.fromEntries(
    clients.map(({ region, share }) => [regions[region] as string, share]),
  )
  return { protocol, regions, formula, zoneFormula, candidates, clientsIn: weights }
}

function checkPlaceable(protocol: Protocol, settings: ComparisonSettings): void {
  const { title } = protocol
  if (protocol.shape !== 'log')
    throw new ScenarioError(
      `place: ${title} has no quorum whose latency a placement could lower: name a log first, such as raft`,
    )
  const given = (['regions', 'leader'] as const).find((name) => settings[name] !== undefined)
  if (given)
    throw new ScenarioError(
      `place: it chooses the ${given}, so leave one of the two out, and limit the choice with --candidates`,
    )
}

/** @param allowed the number of candidates before those were dropped that lack a round trip to some clients */
function checkSurvivable(
  { title, resilience }: Protocol,
  size: number,
  { maxFaulty, hasZones }: PlacementFormula,
  candidates: readonly number[],
  allowed: number,
): void {
  if (maxFaulty < 1)
    throw new ScenarioError(
      `place: ${title} (${resilience.bound}) tolerates no fault among ${size} nodes, so no placement survives: place more`,
    )
  const needed = Math.ceil(size / maxFaulty)
  if (candidates.length >= needed) return
  const kind = hasZones ? 'zone' : 'region'
  const measured =
    candidates.length < allowed
      ? ` of ${allowed} have a measured round trip to all clients: say where those are with --clients-in`
      : ' can be chosen'
  throw new ScenarioError(
    `place: no placement survives the loss of a ${kind}. ${title} tolerates ${maxFaulty} of ${size} nodes down, so it needs ${needed} ${kind}s, but only ${candidates.length}${measured}`,
  )
}
