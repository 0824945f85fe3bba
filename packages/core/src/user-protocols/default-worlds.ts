import {
  type CommandDeclaration,
  hasOnlyOwnCommands,
  hasOwnCommands,
} from '../checkers/specification/own-commands.ts'
import type { CheckWorld, Protocol } from '../model/index.ts'
import { positionsFor } from '../model/world-positions.ts'
import type { ChainDeclaration } from './chain-assumptions.ts'
import { defaultChainWorlds } from './default-chain-worlds.ts'

/** The members of a protocol from which its worlds are derived. */
type Declaration = ChainDeclaration &
  CommandDeclaration &
  Pick<Protocol, 'shape' | 'proposedValues' | 'channels' | 'defaultNodes'>

/** Larger clusters have too many states. This size is enough for n > 5f. */
const maxNodes = 6
/** Enough for f + 1 rounds, with one before and one after. */
const maxRounds = 4

/** The worlds of a protocol that declares none. */
export function defaultWorlds(declaration: Declaration): CheckWorld[] {
  if (declaration.shape === 'chain') return defaultChainWorlds(declaration)
  const standard = hasOnlyOwnCommands(declaration) ? [] : worldsWithRequests(declaration)
  return [...standard, ...worldsWithClients(declaration)].map((world) => ({
    ...(needsLockstep(declaration) ? inLockstep(world) : world),
    ...positionsFor(declaration.node),
    capped: true,
  }))
}

function worldsWithRequests(declaration: Declaration): CheckWorld[] {
  const { shape, family } = declaration
  const withReads = worldsWithReads(declaration)
  if (
    Object.keys(declaration.requests).length === 0 &&
    timeoutsOf(declaration) > 0 &&
    !needsLockstep(declaration)
  )
    return worldsWithoutRequests
  // Without outputs, only a read can show that a write went wrong.
  if (shape === 'none' && withReads.length > 0) return withReads
  const more =
    family === 'byzantine' ? worldsWithTwins(declaration) : worldsWithTwoTimeouts(declaration)
  return [...worldsWithCrashes(declaration), ...withReads, ...more]
}

/** The worlds of a protocol that only timers drive, such as an election. */
const worldsWithoutRequests: CheckWorld[] = [
  { name: 'one timeout', nodes: 3, bounds: { timeouts: 1 } },
  { name: 'two timeouts', nodes: 3, bounds: { timeouts: 2 } },
  {
    name: 'two timeouts, a crash, a message lost',
    nodes: 3,
    bounds: { timeouts: 2, crashes: 1, losses: 1 },
  },
  { name: 'four timeouts', nodes: 3, bounds: { timeouts: 4 } },
]

/** The worlds in which clients send the protocol's own commands. */
function worldsWithClients(declaration: Declaration): CheckWorld[] {
  if (!hasOwnCommands(declaration)) return []
  const { family, resilience, channels, nextCommand, defaultNodes = 3 } = declaration
  const isByzantine = family === 'byzantine'
  const nodes = (isByzantine && tolerantSizes(resilience)[0]) || Math.min(defaultNodes, 3)
  const timeouts = timeoutsOf(declaration)
  const isLossy = channels === 'lossy' && !needsLockstep(declaration)
  const [one, two, three] = [{ requests: 1 }, { requests: 2 }, { requests: 3 }]
  const worlds: Omit<CheckWorld, 'nodes'>[] = [
    { name: 'one client, one request', clients: [one], bounds: { timeouts } },
    { name: 'one client, two requests', clients: [two], bounds: { timeouts } },
    { name: 'two clients', clients: [one, one], bounds: { timeouts } },
    {
      name: `two clients, a crash${isLossy ? ', a message lost' : ''}`,
      clients: [one, one],
      bounds: { timeouts, crashes: 1, ...(isLossy && { losses: 1 }) },
    },
    {
      name: 'two clients, three requests',
      clients: [two, one],
      bounds: { timeouts: 2 * timeouts },
    },
    // A session such as lock, use and unlock takes three requests.
    ...(nextCommand
      ? [
          {
            name: 'two clients, six requests, a crash',
            clients: [three, three],
            bounds: { timeouts: 2 * timeouts, crashes: 1 },
          },
        ]
      : []),
  ]
  const second = Array.from({ length: Math.floor((nodes - 1) / 2) }, (_, i) => nodes - 1 - i)
  const withTwins = {
    name: 'two clients, node 0 equivocates',
    twins: [{ node: 0, second, hears: 'at once' }],
    clients: [
      { ...one, node: 0 },
      { ...one, node: 0 },
    ],
  } as const
  return [...worlds, ...(isByzantine ? [withTwins] : [])].map((world) => ({ ...world, nodes }))
}

/** The sizes of the clusters that tolerate a fault, smallest first. */
function tolerantSizes(resilience: Declaration['resilience']): number[] {
  return Array.from({ length: maxNodes - 2 }, (_, i) => i + 3).filter(
    (nodes) => resilience.maximumFaulty(nodes) > 0,
  )
}

/** A synchronous protocol may assume that no message is late or lost. */
function needsLockstep({ synchrony }: Declaration): boolean {
  return synchrony === 'synchronous'
}

/** Each node needs a timeout for each round. */
function inLockstep(world: CheckWorld): CheckWorld {
  const timeouts = maxRounds * (world.nodes + (world.twins?.length ?? 0))
  return { ...world, timing: 'lockstep', bounds: { ...world.bounds, timeouts } }
}

function worldsWithCrashes(declaration: Declaration): CheckWorld[] {
  const { propose, write } = declaration.requests
  // The leader of a log is not known here, and other nodes reject writes.
  const ask = (text: string, node: number) => (propose ? { propose: text, node } : { write: text })
  const [a = 'a', b = 'b'] = declaration.proposedValues ?? []
  const [one, two] = propose || write ? [[ask(a, 0)], [ask(a, 0), ask(b, 1)]] : [[], []]
  const timeouts = timeoutsOf(declaration)
  const isLossy = !needsLockstep(declaration)
  return [
    { name: 'one request', nodes: 3, commands: one, bounds: { timeouts } },
    { name: 'two requests', nodes: 3, commands: two, bounds: { timeouts } },
    {
      name: `two requests, a crash${isLossy ? ', a message lost' : ''}`,
      nodes: 3,
      commands: two,
      bounds: { timeouts, crashes: 1, ...(isLossy && { losses: 1 }) },
    },
  ]
}

/** Two nodes may suspect the leader at once. */
function worldsWithTwoTimeouts(declaration: Declaration): CheckWorld[] {
  const [, twoRequests] = worldsWithCrashes(declaration) as [CheckWorld, CheckWorld]
  if (timeoutsOf(declaration) === 0 || needsLockstep(declaration)) return []
  return [{ ...twoRequests, name: 'two requests, two timeouts', bounds: { timeouts: 2 } }]
}

function worldsWithReads(declaration: Declaration): CheckWorld[] {
  const { requests } = declaration
  if (!requests.write || !requests.read) return []
  const timeouts = timeoutsOf(declaration)
  const commands = [{ write: 'a' }, { read: true }] as const
  return [
    { name: 'a write and a read', nodes: 3, commands, bounds: { timeouts } },
    { name: 'a write and a read, a crash', nodes: 3, commands, bounds: { timeouts, crashes: 1 } },
    {
      name: 'a write and two reads',
      nodes: 3,
      commands: [...commands, { read: true }],
      bounds: { timeouts },
    },
  ]
}

/**
 * One node equivocates, in the smallest cluster that tolerates it and in the next, where a quorum of 2f + 1 is
 * too small. The first leader is not known, but is usually node 0 or node 1.
 */
function worldsWithTwins({ resilience, requests, proposedValues = [] }: Declaration): CheckWorld[] {
  const [a = 'a', b = 'b'] = proposedValues
  if (!requests.propose && !requests.write) return []
  const sizes = tolerantSizes(resilience).slice(0, 2)
  const ask = (text: string) => (requests.propose ? { propose: text } : { write: text })
  return sizes.flatMap((nodes) =>
    [0, 1].map((node): CheckWorld => {
      const correct = Array.from({ length: nodes }, (_, id) => id).filter((id) => id !== node)
      return {
        name: `${nodes} nodes, node ${node} equivocates`,
        nodes,
        twins: [{ node, second: correct.slice(Math.ceil(correct.length / 2)), hears: 'at once' }],
        commands: [
          { ...ask(a), node },
          { ...ask(b), node, copy: 'second' },
          { ...ask(a), node: 1 - node },
        ],
      }
    }),
  )
}

function timeoutsOf({ node }: Declaration): number {
  return node.schema.timers.length === 0 ? 0 : 1
}
