import type { Random } from '@quorate/primitives/random'
import { standardPropertiesOf } from '@quorate/properties/standard-properties'
import type { CheckWorld, Protocol, WorldCommand } from '@quorate/protocol-api'
import { chainStateOf, submissionFor } from '@quorate/protocol-api/contract/chain-state'
import {
  type ClusterSizes,
  maxSearchedNodes,
} from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { worldFaultsOf } from '@quorate/protocol-api/system-model/world-faults'
import {
  fewestMiners,
  hasLeaderLottery,
  isFinalByChance,
  longestWaitOf,
  mines,
  needsTimelyMessages,
  signerSizesOf,
  withChainAssumptions,
} from '@quorate/protocols/define-protocol/chain-assumptions'
import { toleratedTwins } from './deep-worlds.ts'

/** What a world contains, besides blocks, timeouts and transactions. */
interface ChainWorldKind {
  readonly nodes: number
  readonly crashes?: boolean
  readonly twins?: readonly number[]
  readonly lies?: boolean
  readonly stakes?: readonly number[]
  readonly lockstep?: boolean
  readonly winners?: boolean
}

/** Enough for two branches of the customary six blocks. */
const blocksPerGrowth = 16
const lotteryRoundsPerGrowth = 40

/**
 * The worlds of the deep search for a chain, smallest first.
 * @param growth 1 for the default bounds, and more for larger ones
 * @param parameters those that the user has set
 */
export function chainWorlds(
  protocol: Protocol,
  sizes: ClusterSizes,
  growth: number,
  random: Random,
  parameters?: CheckWorld['parameters'],
): CheckWorld[] {
  if (protocol.shape !== 'chain') return []
  // The bounds in an author's worlds may be what keeps such a chain within its assumptions.
  const hasOwnWorlds = protocol.worlds?.some(({ capped }) => !capped)
  if (hasOwnWorlds && (isFinalByChance(protocol) || needsTimelyMessages(protocol))) return []
  const kinds =
    protocol.family === 'proof-of-work'
      ? kindsWithMiners(sizes)
      : kindsWithSigners(protocol, sizes, random, parameters)
  return kinds
    .filter(({ nodes }) => nodes <= maxSearchedNodes)
    .map((kind) => {
      const world = withChainAssumptions(protocol, worldOf(protocol, kind, growth, random))
      return world.finality === 'assumed' ? withoutInvariants(protocol, world) : world
    })
}

function kindsWithMiners(sizes: ClusterSizes): ChainWorldKind[] {
  const more = sizes.atMost(3)
  const withoutCrashes = [...new Set([fewestMiners(sizes), more])].map((nodes) => ({ nodes }))
  return [...withoutCrashes, { nodes: more, crashes: true }]
}

function kindsWithSigners(
  protocol: Protocol,
  sizes: ClusterSizes,
  random: Random,
  parameters: CheckWorld['parameters'],
): ChainWorldKind[] {
  const { family } = protocol
  const [nodes = sizes.smallest, ...larger] = signerSizesOf(sizes)
  const hasStake = family === 'proof-of-stake'
  const withTwins = (size: number, more: Partial<ChainWorldKind> = {}): ChainWorldKind[] => {
    if (family !== 'byzantine' && !hasStake) return []
    const first = random.below(size)
    const twins = toleratedTwins(protocol, size, first, parameters)
    return twins.length > 0 ? [{ nodes: size, twins, ...more }] : []
  }
  const inLockstep = [{ nodes, lockstep: true }, ...withTwins(nodes, { lockstep: true })]
  return [
    { nodes },
    ...withTwins(nodes),
    ...(needsTimelyMessages(protocol) ? inLockstep : []),
    ...(hasLeaderLottery(protocol) ? [{ nodes, winners: true }] : []),
    ...larger.slice(0, 1).flatMap((size) => [{ nodes: size }, ...withTwins(size)]),
    { nodes, crashes: true },
    ...withTwins(nodes, { lies: true }),
    ...(hasNodesThat('recover', protocol) ? withTwins(nodes, { crashes: true }) : []),
    ...(hasStake && sizes.allows(4) ? withUnequalStakes(protocol) : []),
    ...larger.slice(1, 2).flatMap((size) => [{ nodes: size }, ...withTwins(size)]),
  ]
}

/** Half of the nodes are Byzantine but hold little stake, which breaks a quorum that counts nodes. */
function withUnequalStakes({ resilience, brokenByFaulty }: Protocol): ChainWorldKind[] {
  const { faultyStakeBelow = 1 / 3 } = resilience
  if (brokenByFaulty || resilience.maximumFaulty(4) === 0) return []
  const large = Math.ceil(1 / faultyStakeBelow)
  return [{ nodes: 4, twins: [0, 1], stakes: [1, 1, large, large] }]
}

function worldOf(
  protocol: Protocol,
  kind: ChainWorldKind,
  growth: number,
  random: Random,
): CheckWorld {
  const { nodes, twins = [], stakes, lockstep } = kind
  const { schema } = protocol.node
  // A miner's timers make no blocks, and would take most of a run.
  const timeoutsPerNode = protocol.family === 'proof-of-work' ? 1 : 10 * schema.timers.length
  const faults = worldFaultsOf(protocol, nodes, twins)
  const maxCrashes = (faults.restarts ? 1 + growth : 0) + faults.stops
  const someNodes = () =>
    Array.from({ length: nodes }, (_, id) => id).filter(() => random.bernoulli(0.5))
  // In lockstep every message arrives, so only fixed sides let a twin tell nodes different things.
  const sideOf = (twin: number) => lockstep && { second: someNodes().filter((id) => id !== twin) }
  return {
    name: nameOf(kind),
    nodes,
    commands: transactionsOf(protocol, twins),
    bounds: {
      timeouts: timeoutsPerNode * (nodes + twins.length) * growth,
      ...(mines(protocol) && { blocks: blocksPerGrowth * growth }),
      ...(kind.crashes && { crashes: maxCrashes }),
      ...(faults.duplications && !lockstep && { duplications: 1 + growth }),
      ...(kind.lies && { lies: 4 * growth }),
    },
    ...(twins.length > 0 && { twins: twins.map((node) => ({ node, ...sideOf(node) })) }),
    ...(stakes && { stakes }),
    ...(lockstep && { timing: 'lockstep' }),
    // Nobody wins after the listed rounds, so the chain must stop.
    ...(kind.winners && {
      winners: Array.from({ length: lotteryRoundsPerGrowth * growth }, someNodes),
      liveness: false,
    }),
  }
}

function nameOf({ nodes, twins = [], ...kind }: ChainWorldKind): string {
  const parts = [
    `${nodes} nodes`,
    kind.stakes && 'unequal stakes',
    twins.length > 0 &&
      `${twins.length > 1 ? 'nodes' : 'node'} ${twins.join(' and ')} ${kind.lies ? 'lying' : 'equivocating'}`,
    kind.crashes && 'crashes',
    kind.winners && 'many lottery winners',
    kind.lockstep && 'timely messages',
  ]
  return parts.filter(Boolean).join(', ')
}

/** A transaction that only one copy of a twin has makes the two copies' blocks differ. */
function transactionsOf(protocol: Protocol, twins: readonly number[]): WorldCommand[] {
  if (!protocol.requests.submit) return []
  const commands: WorldCommand[] = [
    { submit: 'a', awaits: 'included' },
    { submit: 'b', awaits: longestWaitOf(protocol) },
    ...twins.map((node): WorldCommand => ({ submit: `c${node}`, node, copy: 'second' })),
  ]
  return commands.flatMap((command, index) => submissionFor(protocol, command, index))
}

/**
 * An invariant may rest on the same assumption as finality, as a common prefix does. Simulations check it. An invariant
 * over a chain's state must hold on every branch, so it stays.
 */
function withoutInvariants(protocol: Protocol, world: CheckWorld): CheckWorld {
  if (protocol.invariants.length === 0 || chainStateOf(protocol)) return world
  const safety = standardPropertiesOf(protocol).filter(({ kind }) => kind === 'safety')
  return { ...world, properties: safety.map(({ name }) => name) }
}
