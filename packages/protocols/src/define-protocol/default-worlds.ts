import {
  type CommandDeclaration,
  hasOnlyOwnCommands,
  hasOwnCommands,
  kindOfCommand,
} from '@quorate/properties/specification/own-commands'
import type { CheckWorld, Protocol, WorldBounds } from '@quorate/protocol-api'
import {
  ClusterSizes,
  maxSearchedNodes,
  type SizeDeclaration,
} from '@quorate/protocol-api/system-model/cluster-sizes'
import { serversOf } from '@quorate/protocol-api/system-model/role-assignment'
import {
  byzantineCandidates,
  type FaultDeclaration,
  worldFaultsOf,
} from '@quorate/protocol-api/system-model/world-faults'
import { positionsFor } from '@quorate/protocol-api/worlds/world-positions'
import type { ChainDeclaration } from './chain-assumptions.ts'
import { defaultChainWorlds } from './default-chain-worlds.ts'

/** The members of a protocol from which its worlds are derived. */
type Declaration = ChainDeclaration &
  CommandDeclaration &
  SizeDeclaration &
  FaultDeclaration &
  Pick<Protocol, 'proposedValues'>

type Fault = readonly [words: string, bounds: WorldBounds]

const oneDuplicate: Fault = ['a message duplicated', { duplications: 1 }]

/** Enough for f + 1 rounds, with one before and one after. */
const maxRounds = 4

/**
 * The worlds of a protocol that declares none.
 * @param onlyNodes the size that the user has asked for
 */
export function defaultWorlds(declaration: Declaration, onlyNodes?: number): CheckWorld[] {
  const sizes = new ClusterSizes(declaration, onlyNodes)
  const worlds =
    declaration.shape === 'chain'
      ? defaultChainWorlds(declaration, sizes)
      : worldsOfEverySize(declaration, sizes)
  return worlds.filter(({ nodes }) => nodes <= maxSearchedNodes)
}

function worldsOfEverySize(declaration: Declaration, sizes: ClusterSizes): CheckWorld[] {
  const worldsWith = (some: ClusterSizes) => [
    ...(hasOnlyOwnCommands(declaration) ? [] : worldsWithRequests(declaration, some)),
    ...worldsWithClients(declaration, some),
  ]
  const smallest = worldsWith(sizes)
  // The deep search has more of the larger sizes, where an exhaustive search seldom ends.
  const larger = sizes.declared
    .filter((nodes) => !smallest.some((world) => world.nodes === nodes))
    .flatMap((nodes) => worldsWith(new ClusterSizes(declaration, nodes)).slice(0, 1))
    .map((world) => ({ ...world, name: `${world.name}, ${world.nodes} nodes` }))
  const inRounds = withChannelFaultsInRounds(declaration, smallest)
  return [...smallest, ...(sizes.isDeclared ? larger : []), ...inRounds].map((world) => ({
    ...(needsLockstep(declaration) ? inLockstep(world) : world),
    ...positionsFor(declaration.node),
    capped: true,
  }))
}

function worldsWithRequests(declaration: Declaration, sizes: ClusterSizes): CheckWorld[] {
  const { shape, family } = declaration
  const nodes = sizes.smallest
  const withReads = worldsWithReads(declaration, nodes)
  if (
    Object.keys(declaration.requests).length === 0 &&
    timeoutsOf(declaration) > 0 &&
    !needsLockstep(declaration)
  )
    return worldsWithoutRequests(declaration, nodes)
  // Without outputs, only a read can show that a write went wrong.
  if (shape === 'none' && withReads.length > 0) return withReads
  const more =
    family === 'byzantine'
      ? worldsWithTwins(declaration, sizes)
      : worldsWithTwoTimeouts(declaration, nodes)
  return [...worldsWithCrashes(declaration, nodes), ...withReads, ...more]
}

/** The same world with a crash and with faults of the channels, as far as the declaration allows them. */
function withFaults(
  declaration: Declaration,
  world: CheckWorld,
  wanted: 'crash' | 'all' = 'all',
): CheckWorld[] {
  const { restarts, stops, losses, duplications } = worldFaultsOf(declaration, world.nodes)
  const crash: Fault[] = restarts || stops > 0 ? [['a crash', { crashes: 1 }]] : []
  const duplicate: Fault[] = duplications ? [oneDuplicate] : []
  // With a loss and a duplication, a world would have too many states. The deep search has both.
  const ofChannels: Fault[] = losses ? [['a message lost', { losses: 1 }]] : duplicate
  // Rounds leave room for one kind of fault at a time, so the channels' faults get worlds of their own.
  const faults =
    wanted === 'crash' || needsLockstep(declaration) ? crash : [...crash, ...ofChannels]
  return faults.length > 0 ? [worldWith(world, faults)] : []
}

/** In lockstep: the first world with competing requests, once with losses and once with a duplicate. */
function withChannelFaultsInRounds(declaration: Declaration, worlds: readonly CheckWorld[]) {
  const base =
    worlds.find(({ commands = [], clients = [] }) => commands.length + clients.length > 1) ??
    worlds[0]
  if (!base || !needsLockstep(declaration)) return []
  const { losses, duplications } = worldFaultsOf(declaration, base.nodes)
  return [
    // A protocol of several rounds often outlasts a single loss.
    ...(losses ? [worldWith(base, [['lost messages', { losses: 'any' }]])] : []),
    ...(duplications ? [worldWith(base, [oneDuplicate])] : []),
  ]
}

function worldWith(world: CheckWorld, faults: readonly Fault[]): CheckWorld {
  return {
    ...world,
    name: [world.name, ...faults.map(([words]) => words)].join(', '),
    bounds: Object.assign({}, world.bounds, ...faults.map(([, bounds]) => bounds)),
  }
}

/** The worlds of a protocol that only timers drive, such as an election. */
function worldsWithoutRequests(declaration: Declaration, nodes: number): CheckWorld[] {
  const two = { name: 'two timeouts', nodes, bounds: { timeouts: 2 } }
  return [
    { name: 'one timeout', nodes, bounds: { timeouts: 1 } },
    two,
    ...withFaults(declaration, two),
    { name: 'four timeouts', nodes, bounds: { timeouts: 4 } },
  ]
}

/** The worlds in which clients send the protocol's own commands. */
function worldsWithClients(declaration: Declaration, sizes: ClusterSizes): CheckWorld[] {
  if (!hasOwnCommands(declaration)) return []
  const isByzantine = declaration.family === 'byzantine'
  const nodes = (isByzantine && sizes.withTwins[0]) || sizes.smallest
  const timeouts = timeoutsOf(declaration)
  const world = (name: string, requests: number[], maxTimeouts = timeouts): CheckWorld => ({
    name,
    clients: requests.map((count) => ({ requests: count })),
    bounds: { timeouts: maxTimeouts },
    nodes,
  })
  const twoClients = world('two clients', [1, 1])
  // A session such as lock, use and unlock takes three requests.
  const sessions = world('two clients, six requests', [3, 3], 2 * timeouts)
  const [sessionsWithCrash = sessions] = withFaults(declaration, sessions, 'crash')
  return [
    world('one client, one request', [1]),
    world('one client, two requests', [2]),
    twoClients,
    ...withFaults(declaration, twoClients),
    world('two clients, three requests', [2, 1], 2 * timeouts),
    ...(declaration.nextCommand ? [sessionsWithCrash] : []),
    ...(isByzantine ? worldsWithClientsAndTwins(declaration, nodes) : []),
  ]
}

function worldsWithClientsAndTwins(declaration: Declaration, nodes: number): CheckWorld[] {
  const { nodeRoles } = declaration
  const candidates = byzantineCandidates(declaration, nodes)
  return (nodeRoles ? candidates : candidates.slice(0, 1)).map((node) => {
    const others = Array.from({ length: nodes }, (_, i) => nodes - 1 - i).filter(
      (id) => id !== node,
    )
    // With roles, the declaration says where requests go.
    const client = { requests: 1, ...(!nodeRoles && { node }) }
    return {
      name: `two clients, node ${node} equivocates`,
      twins: [{ node, second: others.slice(0, Math.floor(others.length / 2)), hears: 'at once' }],
      clients: [client, client],
      nodes,
    }
  })
}

/** A synchronous protocol may assume that no message is late. */
function needsLockstep({ synchrony }: Declaration): boolean {
  return synchrony === 'synchronous'
}

/** Each node needs a timeout for each round. */
function inLockstep(world: CheckWorld): CheckWorld {
  const timeouts = maxRounds * (world.nodes + (world.twins?.length ?? 0))
  return { ...world, timing: 'lockstep', bounds: { ...world.bounds, timeouts } }
}

/** The nodes to which clients send proposals or writes. */
function requestedNodes(declaration: Declaration, nodes: number): readonly number[] {
  const { propose, write } = declaration.requests
  const sample = new Uint8Array(1)
  const command = declaration.nodeRoles && (propose ? propose(sample) : write?.(sample, sample))
  const servers = command ? serversOf(declaration, nodes, kindOfCommand(command)) : undefined
  return servers ?? Array.from({ length: nodes }, (_, id) => id)
}

function worldsWithCrashes(declaration: Declaration, nodes: number): CheckWorld[] {
  const { propose, write } = declaration.requests
  const [first = 0, second = first] = requestedNodes(declaration, nodes)
  // The leader of a log is not known here, and other nodes reject writes.
  const ask = (text: string, node: number) => (propose ? { propose: text, node } : { write: text })
  const [a = 'a', b = 'b'] = declaration.proposedValues ?? []
  const bounds = { timeouts: timeoutsOf(declaration) }
  if (!propose && !write) {
    const quiet = { name: 'no requests', nodes, commands: [], bounds }
    // The copy keeps the numbers that `--world` has for the later worlds. A check leaves it out.
    const copy = { ...quiet, name: 'no requests (the same as world 1)' }
    return [quiet, copy, ...withFaults(declaration, quiet)]
  }
  const commands = [ask(a, first), ask(b, second)]
  const two = { name: 'two requests', nodes, commands, bounds }
  return [
    { name: 'one request', nodes, commands: commands.slice(0, 1), bounds },
    two,
    ...withFaults(declaration, two),
  ]
}

/** The same world with a proposal at every node. Undefined unless two different nodes propose in the given one. */
export function withAllProposals(
  declaration: Declaration,
  world: CheckWorld,
): CheckWorld | undefined {
  const [first, second] = world.commands ?? []
  if (second?.propose === undefined || first?.node === second.node) return undefined
  const [a = 'a', b = 'b'] = declaration.proposedValues ?? []
  return {
    ...world,
    name: world.name.replace(/^[^,]*/, 'a proposal at every node'),
    commands: requestedNodes(declaration, world.nodes).map((node, i) => ({
      propose: i % 2 === 0 ? a : b,
      node,
    })),
  }
}

/** Two nodes may suspect the leader at once. */
function worldsWithTwoTimeouts(declaration: Declaration, nodes: number): CheckWorld[] {
  if (timeoutsOf(declaration) === 0 || needsLockstep(declaration)) return []
  const [first, second] = worldsWithCrashes(declaration, nodes) as [CheckWorld, CheckWorld]
  const largest = second.commands?.length ? second : first
  return [{ ...largest, name: `${largest.name}, two timeouts`, bounds: { timeouts: 2 } }]
}

function worldsWithReads(declaration: Declaration, nodes: number): CheckWorld[] {
  const { requests } = declaration
  if (!requests.write || !requests.read) return []
  const bounds = { timeouts: timeoutsOf(declaration) }
  const commands = [{ write: 'a' }, { read: true }] as const
  const oneRead = { name: 'a write and a read', nodes, commands, bounds }
  return [
    oneRead,
    ...withFaults(declaration, oneRead, 'crash'),
    { name: 'a write and two reads', nodes, commands: [...commands, { read: true }], bounds },
  ]
}

/**
 * One node equivocates, in the smallest cluster that tolerates it and in the next, where a quorum of 2f + 1 is
 * too small.
 */
function worldsWithTwins(declaration: Declaration, sizes: ClusterSizes): CheckWorld[] {
  const { requests, proposedValues = [] } = declaration
  const [a = 'a', b = 'b'] = proposedValues
  if (!requests.propose && !requests.write) return []
  const ask = (text: string) => (requests.propose ? { propose: text } : { write: text })
  return sizes.withTwins.slice(0, 2).flatMap((nodes) =>
    byzantineCandidates(declaration, nodes).map((node): CheckWorld => {
      const correct = Array.from({ length: nodes }, (_, id) => id).filter((id) => id !== node)
      const servers = requestedNodes(declaration, nodes)
      const other = servers.find((id) => id !== node)
      const toOther = other === undefined ? [] : [{ ...ask(a), node: other }]
      return {
        name: `${nodes} nodes, node ${node} equivocates`,
        nodes,
        twins: [{ node, second: correct.slice(Math.ceil(correct.length / 2)), hears: 'at once' }],
        commands: servers.includes(node)
          ? [{ ...ask(a), node }, { ...ask(b), node, copy: 'second' }, ...toOther]
          : [...toOther, ask(b)],
      }
    }),
  )
}

function timeoutsOf({ node }: Declaration): number {
  return node.schema.timers.length === 0 ? 0 : 1
}
