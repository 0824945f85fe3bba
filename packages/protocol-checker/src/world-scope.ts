import { requestsOf } from '@quorate/model-checker/setup/world-requests'
import { maxCommandsPerKind } from '@quorate/properties/specification/own-commands'
import { type CheckWorld, type NodeId, type Protocol, parameterValues } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import type { WorldCommand } from '@quorate/protocol-api/contract/check-world'
import { crashModelsOf, hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { serversOf } from '@quorate/protocol-api/system-model/role-assignment'
import type { Claim, ClaimConditions, ClaimedBounds, ClaimedRequest } from './claim.ts'

/** The runs that a world contains, with every default spelled out. */
export type WorldScope = Omit<Claim, 'world' | 'safety' | 'liveness' | 'decidedValues' | 'states'>

export function scopeOf(protocol: Protocol, world: CheckWorld): WorldScope {
  const { nodes, commands = [], clients = [] } = world
  const bounds = boundsOf(protocol, world)
  return {
    nodes,
    parameters: parameterValues(protocol.node.schema.parameters, world.parameters),
    requests: commands.map((command) => requestOf(protocol, nodes, command)),
    clients: clients.map(({ requests, node }) => ({
      requests,
      nodes: node === undefined ? nodesServingClients(protocol, nodes) : [node],
    })),
    bounds,
    conditions: conditionsOf(protocol, world, bounds),
  }
}

/** The nodes that the protocol's roles allow to receive a request. Without roles, these are all nodes. */
export function nodesServing(protocol: Protocol, nodes: number, command: WorldCommand): NodeId[] {
  if (!protocol.nodeRoles) return allNodes(nodes)
  const requests = requestsOf(protocol, {
    name: '',
    nodes,
    commands: [{ ...command, node: 'all' }],
  })
  return requests.map(({ node }) => node as NodeId)
}

/** The nodes that may receive some kind of command. */
export function nodesServingClients(protocol: Protocol, nodes: number): NodeId[] {
  const kinds: readonly string[] = protocol.node.schema.command.kinds
  return allNodes(nodes).filter((node) =>
    kinds.some((kind) => serversOf(protocol, nodes, kind)?.includes(node) ?? true),
  )
}

const allNodes = (nodes: number) => Array.from({ length: nodes }, (_, id) => id)

function requestOf(protocol: Protocol, nodes: number, command: WorldCommand): ClaimedRequest {
  const { node = 'any', ...request } = command
  if (typeof node === 'number') return { ...request, nodes: [node] }
  const servers = nodesServing(protocol, nodes, command)
  return { ...request, nodes: servers, ...(node === 'all' && { toAll: true }) }
}

function boundsOf(protocol: Protocol, { bounds = {}, network }: CheckWorld): ClaimedBounds {
  const { timeouts = 0, crashes = 0, blocks = 0 } = bounds
  const { lose, reorder } = channelFaultsOf(protocol)
  const timers: readonly string[] = protocol.node.schema.timers
  const perTimer =
    typeof timeouts === 'object' && timers.map((timer) => [timer, timeouts[timer] ?? 0] as const)
  return {
    timeouts: perTimer ? Object.fromEntries(perTimer) : timers.length === 0 ? 0 : timeouts,
    crashes,
    restarts: bounds.restarts ?? (hasNodesThat('recover', protocol) ? 'any' : 0),
    losses: bounds.losses ?? (lose && !reorder ? 'any' : 0),
    duplications: network === 'set' ? 'any' : (bounds.duplications ?? 0),
    blocks,
  }
}

/** The value with which each member of a world narrows nothing, or is as if it were left out. */
const defaults: { readonly [Member in keyof ClaimConditions & keyof CheckWorld]-?: unknown } = {
  opening: 'started',
  atMost: {},
  only: [],
  twins: [],
  attackers: [],
  timing: 'free',
  clock: 'still',
  driftPpm: [],
  jumpMicros: [],
  jumpAfterMicros: 0,
  finality: 'checked',
  mining: 'instant',
  messagesSurviveSender: false,
  stakes: [],
  winners: [],
  startChoices: [],
  draws: [],
}

function conditionsOf(
  protocol: Protocol,
  world: CheckWorld,
  { timeouts, crashes }: ClaimedBounds,
): ClaimConditions {
  const { node, commands, nodeRoles, brokenByFaulty } = protocol
  const given = Object.entries(defaults).flatMap(([member, unset]) => {
    const value = world[member as keyof CheckWorld] ?? unset
    return JSON.stringify(value) === JSON.stringify(unset) ? [] : [[member, value]]
  })
  const timers: readonly string[] = node.schema.timers
  const idleTimers = timers.filter(
    (timer) => (typeof timeouts === 'object' ? timeouts[timer] : timeouts) === 0,
  )
  const drawsCommands = Boolean(world.clients?.length) && !Array.isArray(commands)
  const hasRecords = node.schema.record.kinds.length > 0
  const restrictsCrashes =
    (nodeRoles ?? brokenByFaulty) &&
    crashModelsOf(protocol, world.nodes).some((model) => model !== 'recover')
  return {
    ...Object.fromEntries(given),
    ...(idleTimers.length > 0 && { idleTimers }),
    ...(drawsCommands && { commandsPerKind: maxCommandsPerKind }),
    ...(hasRecords && world.disk !== 'asynchronous' && { instantDisk: true }),
    ...(crashes !== 0 && restrictsCrashes && { onlyToleratedCrashes: true }),
  }
}
