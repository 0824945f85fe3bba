import { Random } from '@quorate/primitives/random'
import { goalsOf } from '@quorate/properties/specification/goals'
import {
  declaresCommands,
  hasOnlyOwnCommands,
  hasOwnCommands,
} from '@quorate/properties/specification/own-commands'
import { standardPropertiesOf } from '@quorate/properties/standard-properties'
import type { Protocol } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { crashModelsOf, toleratedAmong } from '@quorate/protocol-api/system-model/node-faults'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { smallCounts } from '@quorate/protocol-api/worlds/small-counts'
import { drawValuesToTry } from '@quorate/protocol-api/worlds/values-to-try'
import { variantNamed } from '@quorate/protocols'
import { planOf, type Scenario, withDrawnSettings } from '@quorate/simulator/experiments'
import { getsMembershipEpisodes, membershipEpisode } from './membership-episode.ts'

/** What all simulations of a check have in common. */
export interface SimulationSubject {
  /** As the user typed it. */
  readonly protocol: string
  /** The values that the user has set. */
  readonly parameters: { readonly [name: string]: number }
  /** The only size, if the user has asked for one. */
  readonly nodes?: number | undefined
  /** The only properties to check, if the user has named some. */
  readonly properties?: readonly string[] | undefined
  /** If set, a count without `valuesToTry` keeps its default. */
  readonly withoutGuesses?: boolean | undefined
  readonly seed: number
}

/** The simulations of two checks with different seeds share no run. */
const runsPerSeed = 1_000_000
/** Larger seeds of a check wrap around, so that the seed of a run fits into 32 bits. */
const maxSeeds = 4000
/** One run in this many has nodes that stay down. */
const outageEvery = 5
/** If the members can change, one run in this many changes them around an election. */
const membershipEvery = 5

/**
 * Draws the scenario of a check's simulation with this index. The first is a plain run, the second a long one, and most
 * others are chaos runs. All stay within the protocol's declaration.
 * @throws ScenarioError if the protocol refuses the drawn size or parameters
 */
export function drawScenario(subject: SimulationSubject, index: number): Scenario {
  const { protocol } = variantNamed(subject.protocol)
  const given = givenSettings(subject, index)
  const random = new Random(given.seed).split('check')
  const scenario = withTimeToProcess(withLoadOrFaults(given, protocol, index, random), protocol)
  // Every other run gets small limits, such as a short checkpoint interval, so that it reaches the code behind them.
  return index % 2 === 0 ? scenario : withOtherValues(scenario, subject, random)
}

/** The scenario with declared or guessed values for the parameters that the user has not set. */
export function withOtherValues<Drawn extends Scenario>(
  scenario: Drawn,
  subject: SimulationSubject,
  random: Random,
): Drawn {
  const { protocol, mutant } = variantNamed(subject.protocol)
  const fixed = { ...mutant?.parameters, ...subject.parameters }
  const size = planOf(scenario).nodes
  const declared = drawValuesToTry(protocol, size, fixed, random)
  const { withoutGuesses } = subject
  const guessed = smallCounts({ protocol, withoutGuesses }, size, { ...declared, ...fixed }, random)
  const counts = { ...declared, ...guessed }
  return Object.keys(counts).length === 0
    ? scenario
    : { ...scenario, parameters: { ...scenario.parameters, ...counts } }
}

/** What the user has set, and the seed and the workload of the simulation with this index. */
export function givenSettings(
  subject: SimulationSubject,
  index: number,
): Scenario & { readonly seed: number } {
  const { protocol } = variantNamed(subject.protocol)
  const { parameters, nodes } = subject
  const standard = standardPropertiesOf(protocol)
  const properties = subject.properties?.map(
    (name) => standard.find((row) => checkedName(protocol, row.name) === name)?.name ?? name,
  )
  return {
    protocol: subject.protocol,
    // The runs begin at seed 2, since with seed 1 all clients propose the same value.
    seed: ((subject.seed - 1 + maxSeeds) % maxSeeds) * runsPerSeed + index + 2,
    ...(Object.keys(parameters).length > 0 && { parameters }),
    ...(nodes !== undefined && { nodes }),
    ...(properties && { properties }),
    ...workloadFor(protocol, index),
  }
}

/**
 * An fsync or a few signatures take longer than the Δ of `lan`, and would break the timeouts that a user's protocol
 * derives from it. So such a run gets the next larger network.
 */
function withTimeToProcess(scenario: Scenario, protocol: Protocol): Scenario {
  const { node, family, defaultParameters } = protocol
  const followsBound = hasDelayBound(protocol) && defaultParameters && !extendsBuiltIn(node)
  const takesTime = node.schema.record.kinds.length > 0 || family === 'byzantine'
  const isLan = (scenario.network ?? 'lan') === 'lan'
  return followsBound && takesTime && isLan ? { ...scenario, network: 'zones' } : scenario
}

function withLoadOrFaults(
  given: Scenario,
  protocol: Protocol,
  index: number,
  random: Random,
): Scenario {
  if (index < 2) return { ...given, ...plainSettings(protocol, given, index === 1) }
  if (index % membershipEvery === 2 && getsMembershipEpisodes(protocol) && mayPartition(protocol)) {
    const nodes = random.pick(new ClusterSizes(protocol, given.nodes).simulated)
    const plain = { ...given, ...plainSettings(protocol, given, false), nodes }
    return { ...plain, ...membershipEpisode(protocol, random) }
  }
  const hasOutage = index % outageEvery === outageEvery - 1
  return hasOutage ? withOutage(given, protocol, random) : withChaos(given, protocol, random)
}

/** Whether the protocol tolerates a partition of any length. */
export function mayPartition(protocol: Protocol): boolean {
  const { synchrony, longestOutageMicros } = protocol
  return channelFaultsOf(protocol).lose && synchrony !== 'synchronous' && !longestOutageMicros
}

/** A protocol with both standard commands and its own gets the clients of the latter in one run of three. */
function workloadFor(protocol: Protocol, index: number): Pick<Scenario, 'workload'> {
  if (!hasOwnCommands(protocol) || hasOnlyOwnCommands(protocol)) return {}
  if (index % 3 === 2) return { workload: 'commands' }
  if (!declaresCommands(protocol)) return {}
  return {
    workload: hasKeyValueClients(protocol)
      ? 'key-value'
      : protocol.requests.submit
        ? 'transactions'
        : 'commands',
  }
}

function sendsOwnCommands(protocol: Protocol, { workload }: Scenario): boolean {
  return workload === 'commands' || hasOnlyOwnCommands(protocol)
}

/** Such clients send their next request at once, so on a fast network they must be paced, or the run is too long. */
function hasKeyValueClients({ shape, requests }: Protocol): boolean {
  return Boolean(requests.write && (requests.read || shape === 'log'))
}

/** A run without faults. */
export function plainSettings(protocol: Protocol, given: Scenario, isLong: boolean) {
  const { shape, requests } = protocol
  if (shape !== 'chain' && sendsOwnCommands(protocol, given))
    return { for: isLong ? '5s' : '3s', thinkTime: isLong ? '20ms' : '100ms', network: 'zones' }
  if (shape === 'log' || hasKeyValueClients(protocol)) {
    const load = isLong
      ? { for: '5s', thinkTime: '20ms', clients: 5 }
      : { for: '3s', thinkTime: '100ms', clients: 2 }
    return {
      ...load,
      network: 'zones',
      ...(requests.write && requests.read && { variedRequests: true }),
    }
  }
  if (shape === 'chain') return { network: 'zones', ...(!isLong && { until: 20 }) }
  // One decision ends a run, so only a larger cluster makes it longer.
  return { for: '10s', ...(isLong && { nodes: largerSize(protocol, given, 3) }) }
}

/** The largest allowed size that has at most so many nodes more than the default. */
function largerSize(protocol: Protocol, given: Scenario, moreNodes: number): number {
  const sizes = new ClusterSizes(protocol, given.nodes)
  if (sizes.areFixed) return sizes.searched(moreNodes) as number
  return sizes.atMost((sizes.declared[0] as number) + moreNodes)
}

export function withChaos(given: Scenario, protocol: Protocol, random: Random): Scenario {
  const { requests, synchrony, family, defaultParameters } = protocol
  const usesPayments = !given.workload && requests.pay && random.bernoulli(0.5)
  const chaos = { ...given, chaos: true, ...(usesPayments && { workload: 'payments' }) }
  // Fixed rounds or slots cannot suit every network.
  const isTimed = synchrony === 'synchronous' && !defaultParameters
  const drawn = withDrawnSettings(isTimed ? { ...chaos, network: 'lan' } : chaos)
  if (protocol.shape !== 'chain' && sendsOwnCommands(protocol, given)) {
    const thinkTime = `${random.pick([10, 50, 150, 400])}ms`
    return { thinkTime, clients: random.pick([2, 3, 3, 5]), ...drawn }
  }
  if (!hasKeyValueClients(protocol)) return drawn
  const isPaced = (drawn.thinkTime ?? drawn.rate) !== undefined
  const thinkMs = random.pick(drawn.network === 'wan' ? [1, 1, 50] : [50, 150, 400])
  const changesMembers = (requests.configure ?? requests.transfer) && random.bernoulli(0.3)
  return {
    ...(!isPaced && { thinkTime: `${thinkMs}ms`, clients: random.pick([2, 3, 5]) }),
    ...(requests.read && random.bernoulli(0.5) && { variedRequests: true }),
    ...(changesMembers && { membershipChanges: true }),
    // A smaller configuration may not tolerate the Byzantine nodes that chaos draws for the whole cluster.
    ...(changesMembers && requests.configure && family === 'byzantine' && { byzantine: [] }),
    ...drawn,
  }
}

/**
 * Crashes as many nodes as the protocol tolerates, and leaves them down. Chaos never does that to a protocol whose
 * nodes recover. In a log, one of the surviving nodes first falls behind. The quorum then needs that node, so the
 * log makes progress only if the node catches up.
 */
function withOutage(given: Scenario, protocol: Protocol, random: Random): Scenario {
  const { shape, synchrony } = protocol
  const { lose } = channelFaultsOf(protocol)
  const nodes = largerSize(protocol, given, random.pick([0, 0, 1, 2]))
  const order = random.shuffle(Array.from({ length: nodes }, (_, id) => id))
  const crashModels = crashModelsOf(protocol, nodes)
  const candidates = order.filter((node) => crashModels[node] !== 'never')
  const down = toleratedAmong(protocol, nodes, candidates).slice(0, nodes - 1)
  const survivor = order.find((node) => !down.includes(node)) as number
  const hasLiveness =
    goalsOf(protocol).length > 0 ||
    standardPropertiesOf(protocol).some(({ kind }) => kind === 'liveness')
  if (
    down.length === 0 ||
    !hasLiveness ||
    synchrony === 'synchronous' ||
    protocol.longestOutageMicros
  )
    return withChaos(given, protocol, random)
  const base = { ...given, ...plainSettings(protocol, given, false), nodes }
  const crashesAt = (micros: number) =>
    down.map((node) => `crash:${node}@${formatDuration(Math.round(micros))}`)
  if (shape === 'decision')
    return { ...base, faults: crashesAt(random.pick([0, 0, random.below(12_000)])) }
  if (shape === 'chain') {
    const { until: _, ...open } = base as Scenario
    const intervalMicros = blockIntervalOf(planOf(open)) ?? 1_000_000
    return { ...open, faults: crashesAt(random.below(10) * intervalMicros) }
  }
  // The last messages of a node that stays down reach only some of the others, who must pass them on.
  if (goalsOf(protocol).length > 0 && lose && random.bernoulli(0.5)) {
    const cut = `cut:${down[0]}>${survivor}@${random.pick([0, 1])}s+3s`
    return { ...base, faults: [cut, ...crashesAt(2e6)] }
  }
  const lags = [
    'pause',
    ...(lose ? ['isolate', 'isolate'] : []),
    ...(crashModels[survivor] === 'recover' ? ['crash', 'crash'] : []),
  ]
  const lag = `${random.pick(lags)}:${survivor}@${random.below(1_500)}ms+2s`
  return { ...base, for: '10s', faults: [lag, ...crashesAt(random.pick([3.5e6, 5e6]))] }
}
