import { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'
import { parseDuration } from '@quorate/protocol-api/text/units'
import { isBuiltOn, variantNamed } from '@quorate/protocols/catalogue'
import { parseNetwork } from '../../simulation/network/network-file.ts'
import {
  bitcoin,
  lan,
  type NetworkProfile,
  profileNamed,
  wan,
  zones,
} from '../../simulation/network/profiles.ts'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import { isBitcoinLike } from '../plan/bitcoin-like.ts'
import type { Plan } from '../plan/plan.ts'
import { hasReads } from '../plan/plan.ts'
import { networkOf } from '../plan/plan-network.ts'
import { planOf } from '../plan/plan-of.ts'
import { chosenFaultKinds } from '../plan/random-faults.ts'
import { burstingClientOf } from '../store/bursting-client.mutants.ts'
import { memberChecksOf } from '../store/emptied-members.mutants.ts'
import { withExtremes, withLossAtStart } from './extreme-settings.ts'
import { type Scenario, ScenarioError } from './scenario.ts'
import { toleratesTriggeredChaos, withTriggeredChaos } from './triggered-chaos.ts'
import { asEarlierRun, firstFullSeed } from './upgrade-scenario.ts'

const triggeredShare = 2 / 3
/** With these values of `maxSessions`, a run has many bursts that exceed the session table. */
const smallSessionTables = [4, 8, 32]
/** A cluster with emptied members began with all its nodes (0), or has grown from one or two. */
const initialVoters = [0, 0, 1, 1, 2]

/**
 * The scenario of one campaign run: chaos, with swarm settings drawn from the seed. For a planted bug, the scenario
 * also gets the settings that make the bug reachable.
 * @param variant `raft`, or `raft+vote-not-persisted`
 * @param settled the settings that are fixed instead of drawn
 */
export function campaignScenario(
  variant: string,
  seed: number,
  settled?: SettledSettings & Pick<Scenario, 'workload'>,
): Scenario {
  return drawnScenario(variant, seed, settled ?? {}, { isPaced: false, isEarlier: false })
}

interface DrawOptions {
  /** Whether the user has set how fast clients are, or how long the run is. */
  readonly isPaced: boolean
  /** Draws as 0.8 did, for a stored link. */
  readonly isEarlier: boolean
}

function drawnScenario(
  variant: string,
  seed: number,
  settled: SettledSettings & Pick<Scenario, 'workload'>,
  { isPaced, isEarlier }: DrawOptions,
): Scenario {
  const { protocol, mutant } = variantNamed(variant)
  const { workload, ...sizes } = settled
  // oxlint-disable-next-line vocabulary/no-retired-words -- a stream's name decides its numbers
  const plain: Partial<Scenario> = protocol.swarmSettings(new Random(seed).split('variety'), sizes)
  const isPlain = isEarlier && seed < firstFullSeed
  const draw = new Random(seed).split('triggers')
  const isTriggered =
    !isPlain && toleratesTriggeredChaos(protocol) && draw.bernoulli(triggeredShare)
  const triggered = isTriggered
    ? withTriggeredChaos(plain, protocol, workload?.split('+')[0], draw)
    : plain
  const extreme = isPlain
    ? triggered
    : withExtremes(
        triggered,
        protocol,
        { nodes: sizes.nodes, isPaced },
        new Random(seed).split('extremes'),
      )
  const swarmSettings = isEarlier
    ? extreme
    : withLossAtStart(extreme, protocol, new Random(seed).split('start'))
  const mayHaveGrown = isBuiltOn(protocol, 'raft') && memberChecksOf(workload) !== undefined
  return {
    ...swarmSettings,
    ...(mutant?.scenario as Partial<Scenario> | undefined),
    ...(workload && { workload }),
    protocol: variant,
    seed,
    chaos: true,
    parameters: {
      ...swarmSettings.parameters,
      ...(burstingClientOf({ workload }) && { maxSessions: draw.pick(smallSessionTables) }),
      ...(mayHaveGrown && { initialVoters: draw.pick(initialVoters) }),
      ...mutant?.parameters,
    },
  }
}

/**
 * Completes a chaos scenario for swarm testing. Any setting that the scenario leaves out is drawn from the seed, as in
 * a campaign. If you set a setting to the value that would have been drawn, the result is the same. Nothing is drawn if
 * the scenario has no chaos, or if no drawn settings are compatible with the given settings.
 */
export function withDrawnSettings(given: Scenario): Scenario {
  return completed(given, false)
}

/** The scenario that the lab of 0.8 or earlier drew for a link with these settings. */
export function withEarlierDraws(given: Scenario): Scenario {
  return asEarlierRun(completed(given, true))
}

function completed(given: Scenario, isEarlier: boolean): Scenario {
  if (!given.chaos) return given
  try {
    const drawn = withChosenFaults(drawnFor(given, { isPaced: setsPace(given), isEarlier }), given)
    const parameters = { ...drawn.parameters, ...given.parameters }
    const scenario = { ...drawn, ...given, parameters }
    const plan = planOf(scenario)
    const isShortened = plan.endMicros < parseDuration(drawn.for ?? '0s')
    return isShortened ? { ...withoutLastingFaults(plan), ...given, parameters } : scenario
  } catch (error) {
    // If the given settings are invalid by themselves, `planOf` reports that later.
    if (error instanceof ScenarioError || error instanceof RangeError) return given
    throw error
  }
}

/** Besides the faults of chaos, a seed draws Byzantine nodes, and faults that are written out, such as those with triggers. */
function withChosenFaults(drawn: Partial<Scenario>, given: Scenario): Partial<Scenario> {
  const kinds = chosenFaultKinds(given)
  if (kinds === undefined) return drawn
  const faults = drawn.faults?.filter((spec) => kinds.includes(spec.split(/[:@]/)[0] as string))
  const { byzantine: _, ...others } = drawn
  return { ...others, ...(faults && { faults }) }
}

/** Removes the network faults that last to the end of the run, since progress could not be checked with them. */
function withoutLastingFaults({ scenario, faults, synchrony, endMicros }: Plan): Partial<Scenario> {
  const isOver = (_: string, i: number) => {
    const { atMicros = 0, forMicros = 0 } = faults[i] ?? {}
    return atMicros + forMicros < endMicros
  }
  const isTimely = synchrony.kind !== 'partial' || synchrony.gstMicros < endMicros
  const settings = isTimely ? scenario : without(scenario, ['synchrony'])
  return scenario.faults ? { ...settings, faults: scenario.faults.filter(isOver) } : settings
}

/** The settings that depend on the speed of the network. */
const timedSettings = ['synchrony', 'for', 'thinkTime', 'parameters'] as const

function drawnFor(given: Scenario, options: DrawOptions) {
  const { protocol, seed = 1, nodes, network, until, rate, workload, membershipChanges } = given
  const ofWorkload = workload === undefined ? {} : { workload }
  const drawn = drawnScenario(protocol, seed, ofWorkload, options)
  const left: (keyof Scenario)[] = ['seed']
  // A run has either `until` or `for`, and either `rate` or `thinkTime`.
  if (until !== undefined) left.push('for')
  if (rate !== undefined) left.push('thinkTime')
  // A share of reads would make the plan invalid, and then nothing would be drawn.
  if (workload !== undefined && !hasReads(workload)) left.push('reads')
  if (workload !== undefined && workload !== 'transactions') left.push('awaits')
  // The requests that chaos draws are membership changes.
  if (membershipChanges === false) left.push('requests')
  if (given.regions !== undefined) return drawnForRegions(given, left, options)
  const asDrawn =
    (nodes ?? drawn.nodes) === drawn.nodes && (network ?? drawn.network) === drawn.network
  if (asDrawn) return without(drawn, left)
  const similar = network === undefined ? undefined : similarNetwork(profileOf(network), protocol)
  const settled = {
    ...ofWorkload,
    ...(nodes === undefined ? {} : { nodes }),
    ...(similar ? { network: similar.name } : {}),
  }
  const untimed = similar?.slower ? timedSettings : []
  return without(drawnScenario(protocol, seed, settled, options), [...left, ...untimed])
}

/** Regions settle both the number of nodes and the network, so neither is drawn. */
function drawnForRegions(
  given: Scenario,
  left: readonly (keyof Scenario)[],
  options: DrawOptions,
): Partial<Scenario> {
  const { protocol: variant, seed = 1, workload } = given
  const { protocol, mutant } = variantNamed(variant)
  const { nodes: nodesOfBug, ...ofBug } = (mutant?.scenario ?? {}) as Partial<Scenario>
  const { nodes, network } = networkOf({ ...ofBug, ...given }, protocol)
  const similar = similarNetwork(network, variant)
  const settled = { ...(workload !== undefined && { workload }), nodes, network: similar.name }
  const untimed = similar.slower ? timedSettings : []
  const drawn = drawnScenario(variant, seed, settled, options)
  return {
    ...without(drawn, [...left, ...untimed, 'nodes', 'network']),
    // The planted bug's own number of nodes would apply otherwise.
    ...(nodesOfBug !== undefined && { nodes }),
  }
}

function setsPace({ thinkTime, rate, until, for: duration }: Partial<Scenario>): boolean {
  return (thinkTime ?? rate ?? until ?? duration) !== undefined
}

function without(scenario: Scenario, left: readonly (keyof Scenario)[]): Partial<Scenario> {
  const fields = Object.entries(scenario) as [keyof Scenario, unknown][]
  return Object.fromEntries(fields.filter(([name]) => !left.includes(name)))
}

function profileOf(network: NonNullable<Scenario['network']>): NetworkProfile {
  return typeof network === 'string' ? profileNamed(network) : parseNetwork(network)
}

/** The networks that campaigns use, the fastest first. */
const networks = [lan, zones, wan]
const chainNetworks = [...networks, bitcoin]

/**
 * The fastest of these networks that is no faster than the given one. If the given one is slower
 * than all of them, it is `wan`, and `slower` is true.
 */
function similarNetwork(
  profile: NetworkProfile,
  variant: string,
): { readonly name: string; readonly slower: boolean } {
  const known = isBitcoinLike(variantNamed(variant).protocol) ? chainNetworks : networks
  const similar = known.find((one) => defaultDelayBound(one) >= defaultDelayBound(profile))
  return { name: (similar ?? wan).name, slower: similar === undefined }
}
