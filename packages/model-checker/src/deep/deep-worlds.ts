import { pluralize } from '@quorate/primitives/quantity'
import type { Random } from '@quorate/primitives/random'
import { goalsOf } from '@quorate/properties/specification/goals'
import {
  hasOnlyOwnCommands,
  hasOwnCommands,
  retries,
} from '@quorate/properties/specification/own-commands'
import type { CheckWorld, Protocol, WorldBound } from '@quorate/protocol-api'
import type {
  WorldBounds,
  WorldClient,
  WorldCommand,
} from '@quorate/protocol-api/contract/check-world'
import { parameterValues } from '@quorate/protocol-api/contract/parameters'
import { hasNodesThat, toleratedAmong } from '@quorate/protocol-api/system-model/node-faults'
import { worldFaultsOf } from '@quorate/protocol-api/system-model/world-faults'
import { worldDefaults } from '@quorate/protocol-api/worlds/world-parameters'
import { positionsFor } from '@quorate/protocol-api/worlds/world-positions'
import type { Hearing } from '../world/twins.ts'
import { conflictingRequests, sessionRequests } from './deep-requests.ts'

/** What a world of the deep search contains, besides timeouts and conflicting requests. */
export interface WorldKind {
  readonly nodes: number
  /** The first of the twins. There are as many as the cluster tolerates. */
  readonly twin?: number
  readonly lies?: boolean
  readonly crashes?: boolean
  readonly unsyncedWrites?: boolean
  readonly reads?: boolean
  readonly membership?: boolean
  /** The bounds allow many views. */
  readonly views?: boolean
  /** For a log: clients send several requests of every kind, and retry them. */
  readonly sessions?: boolean
  /** Clients send the protocol's own commands, instead of standard requests. */
  readonly ownCommands?: boolean
  /** The parameters always get declared or guessed values, such as a small batch size. */
  readonly smallCounts?: boolean
}

/** Whether a protocol counts nodes, and takes the standard requests if it needs any. */
export function hasDerivedWorlds(protocol: Protocol): boolean {
  const { family, shape, requests } = protocol
  const asks = { decision: requests.propose, log: requests.write, chain: false, none: true }[shape]
  return (
    family !== 'proof-of-work' &&
    family !== 'proof-of-stake' &&
    (Boolean(asks) || (shape !== 'chain' && hasOwnCommands(protocol)))
  )
}

/**
 * Whether the deep search heals the network and demands progress. A synchronous network has nothing to heal.
 */
export function hasDefaultGoal(protocol: Protocol): boolean {
  // The built-in protocols without decisions reach their goals only under the faults of their own worlds.
  const hasLiveness =
    protocol.shape !== 'none' ||
    goalsOf(protocol).length > 0 ||
    Boolean(protocol.requests.write && protocol.requests.read)
  return hasDerivedWorlds(protocol) && hasLiveness && protocol.synchrony !== 'synchronous'
}

/**
 * A world of this kind, within the protocol's fault model.
 * @param growth 1 for the default bounds, and more for larger ones
 * @param parameters those that the user has set
 */
export function deepWorld(
  protocol: Protocol,
  kind: WorldKind,
  growth: number,
  random: Random,
  parameters?: CheckWorld['parameters'],
): CheckWorld {
  const { node } = protocol
  const { nodes } = kind
  const twins =
    kind.twin === undefined ? [] : toleratedTwins(protocol, nodes, kind.twin, parameters)
  const twinCount = twins.length
  const lies = kind.lies && twinCount > 0
  const isSynchronous = protocol.synchrony === 'synchronous'
  const faults = worldFaultsOf(protocol, nodes, twins)
  // Parameters can lower the tolerance below what the declaration states.
  const stops = Math.min(
    faults.stops,
    toleratedTwins(protocol, nodes, kind.twin ?? 0, parameters).length - twinCount,
  )
  const crashes = kind.crashes ? (faults.restarts ? 2 + growth : 0) + stops : 0
  // In lockstep, a message that waits for the disk would miss its round.
  const unsynced =
    kind.unsyncedWrites && faults.restarts && !isSynchronous && node.schema.record.kinds.length > 0
  // In lockstep every message arrives, so only fixed sides let a twin tell nodes different things.
  const sideOf = (twin: number) =>
    Array.from({ length: nodes }, (_, id) => id).filter(
      (id) => id !== twin && random.bernoulli(0.5),
    )
  const clients = clientsOf(
    protocol,
    { ...kind, lies: Boolean(lies) },
    nodes,
    twins,
    growth,
    random,
  )
  const name = [
    pluralize(nodes, 'node'),
    twinCount > 0 &&
      `${twinCount > 1 ? 'nodes' : 'node'} ${twins.join(' and ')} ${lies ? 'lying' : 'equivocating'}`,
    kind.views && 'many views',
    ...clients.words,
    crashes > 0 && (unsynced ? 'crashes that lose unsynced writes' : 'crashes'),
  ]
  return {
    name: name.filter(Boolean).join(', '),
    nodes,
    commands: clients.commands,
    ...(clients.chosen && { clients: clients.chosen }),
    bounds: {
      timeouts: (kind.views ? 20 : 10) * nodes * growth,
      ...(crashes > 0 && { crashes }),
      // Elsewhere, a message that the search holds back is as good as lost.
      ...(isSynchronous && faults.losses && { losses: 'any' }),
      ...(faults.duplications && { duplications: 2 + growth }),
      ...(lies && { lies: (kind.views ? 16 : 4) * growth }),
      ...clients.bounds,
    },
    ...(twinCount > 0 && {
      twins: twins.map((twin) => ({ node: twin, ...(isSynchronous && { second: sideOf(twin) }) })),
    }),
    ...(isSynchronous && { timing: 'lockstep' }),
    // A lease is only safe if no timer fires early.
    ...(!isSynchronous &&
      clients.commands.some(({ read }) => read === 'lease') && { clock: 'global' }),
    ...(unsynced && { disk: 'asynchronous' }),
    ...positionsFor(node),
  }
}

/** The requests of a world, and the words for them in its name. */
function clientsOf(
  protocol: Protocol,
  kind: WorldKind,
  nodes: number,
  twins: readonly number[],
  growth: number,
  random: Random,
): { commands: WorldCommand[]; chosen?: WorldClient[]; bounds: WorldBounds; words: unknown[] } {
  const { shape, requests, clients } = protocol
  // In lockstep, no request can be late.
  const repeats = protocol.synchrony === 'synchronous' ? {} : { repeats: 2 }
  if (hasOnlyOwnCommands(protocol) || (kind.ownCommands && hasOwnCommands(protocol))) {
    // A client that retries needs further requests for that.
    const perClient = (kind.sessions ? 4 : 2) + growth + (retries(protocol) ? 2 : 0)
    const chosen = Array.from({ length: kind.reads ? 3 : 2 }, () => ({ requests: perClient }))
    return {
      commands: [],
      chosen,
      bounds: retries(protocol) ? repeats : {},
      words: [`${chosen.length} clients with ${perClient} requests each`],
    }
  }
  // A Byzantine node could pass a write of its own off as the client's.
  const isTrusted =
    (shape === 'log' || (shape === 'none' && requests.write && requests.read)) &&
    !(kind.lies && !clients?.signs)
  // Without outputs, only a read can show that a write went wrong.
  const hasReads = Boolean((kind.reads || shape === 'none') && isTrusted && requests.read)
  const hasSessions = kind.sessions && isTrusted
  const commands = hasSessions
    ? sessionRequests(protocol, nodes, twins, hasReads, random)
    : conflictingRequests(protocol, nodes, twins, hasReads, growth)
  const hasChanges = Boolean(kind.membership && requests.configure)
  return {
    commands,
    bounds: {
      ...(hasChanges && { membershipChanges: 3 + growth }),
      ...((hasReads || hasSessions) && repeats),
    },
    words: [
      hasSessions && 'several requests per client',
      hasReads && 'reads',
      hasChanges && 'membership changes',
    ],
  }
}

/** As many nodes, from `first` on, as may be faulty together. Parameters can lower that below `resilience`. */
export function toleratedTwins(
  protocol: Protocol,
  nodes: number,
  first: number,
  parameters: CheckWorld['parameters'],
): number[] {
  const values = parameterValues(protocol.node.schema.parameters, {
    ...worldDefaults(protocol, nodes, parameters),
    ...parameters,
  })
  const order = Array.from({ length: nodes }, (_, i) => (first + i) % nodes)
  const faulty = toleratedAmong(protocol, nodes, order)
  while (faulty.length > 0 && protocol.brokenByFaulty?.(faulty, nodes, values) !== undefined)
    faulty.pop()
  return faulty
}

/**
 * One of the protocol's own worlds, with more timeouts and crashes of the kinds that it allows, and without
 * `atMost`. Synchronous protocols keep their bounds, which may be assumptions.
 */
export function enlargedWorld(protocol: Protocol, world: CheckWorld, growth: number): CheckWorld {
  const searchable = searchableWorld(world)
  const isSynchronous = protocol.synchrony === 'synchronous' || world.timing === 'lockstep'
  if (!hasDerivedWorlds(protocol) || isSynchronous) return searchable
  const { atMost: _, bounds = {}, ...rest } = searchable
  const more = (bound: WorldBound = 0) =>
    bound === 'any' || bound === 0 ? bound : bound + 3 * growth
  const { timeouts, crashes } = bounds
  return {
    ...rest,
    name: `${world.name}, enlarged`,
    bounds: {
      ...bounds,
      timeouts:
        typeof timeouts === 'object'
          ? Object.fromEntries(
              Object.entries(timeouts).map(([timer, bound]) => [timer, more(bound)]),
            )
          : more(timeouts),
      ...(hasNodesThat('recover', protocol) && crashes && { crashes: more(crashes) }),
    },
  }
}

/** The same world without what only makes an exhaustive search smaller, or needs one. */
export function searchableWorld(world: CheckWorld): CheckWorld {
  const { large: _large, capped: _capped, answered: _answered, ...rest } = world
  return withoutHearing(rest)
}

type WithHearing = { readonly hears?: Hearing }

/** Lets messages to Byzantine nodes arrive at any time. */
export function withoutHearing<
  W extends { twins?: readonly WithHearing[]; attackers?: readonly WithHearing[] },
>(world: W): W {
  const { twins, attackers } = world
  return {
    ...world,
    ...(twins && { twins: twins.map(({ hears: _, ...twin }) => twin) }),
    ...(attackers && { attackers: attackers.map(({ hears: _, ...attacker }) => attacker) }),
  }
}
