import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import type { CheckWorld, NodeId, Protocol } from '@quorate/protocol-api'
import type { WorldBound } from '@quorate/protocol-api/contract/check-world'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { listText, nodesText } from '@quorate/protocol-api/text/caption-text'
import type { ClaimedRequest } from './claim.ts'
import { conditionClauses } from './condition-text.ts'
import { nodesServing, nodesServingClients, scopeOf, type WorldScope } from './world-scope.ts'

/** The bounds that only the deep search uses, each with its noun. */
export const deepBounds = {
  lies: 'lie',
  membershipChanges: 'membership change',
  repeats: 'repeated request',
} as const

/**
 * A world in words, with the limits of its search. It leaves out the defaults of the disk and of the parameters.
 * @param isExhaustive also leaves out the bounds that an exhaustive search ignores
 */
export function worldText(protocol: Protocol, world: CheckWorld, isExhaustive = false): string {
  const scope = scopeOf(protocol, world)
  const { instantDisk: _, commandsPerKind: __, ...conditions } = scope.conditions
  const { bounds = {} } = world
  const { depth, states } = bounds
  const limits = [
    ...Object.entries(isExhaustive ? {} : deepBounds).flatMap(([name, noun]) =>
      boundText(bounds[name as keyof typeof deepBounds], noun as string),
    ),
    ...boundText(depth, 'event'),
    ...boundText(states, 'state'),
  ]
  const disks = world.disk === 'asynchronous' ? ', on asynchronous disks' : ''
  return (
    scopeText(protocol, { ...scope, conditions, parameters: world.parameters ?? {} }, limits) +
    disks
  )
}

/** Such as `3 nodes, with up to 2 writes at node 0 and 1 crash, after 2 scripted events, where no timeout fires`. */
export function scopeText(protocol: Protocol, scope: WorldScope, limits: string[] = []): string {
  const { opening } = scope.conditions
  const counts = [
    ...requestWords(protocol, scope),
    ...clientWords(protocol, scope),
    ...boundWords(protocol, scope),
    ...limits,
  ]
  const clauses = conditionClauses(protocol, scope)
  const upTo = counts[0]?.startsWith('any number') ? '' : 'up to '
  return [
    pluralize(scope.nodes, 'node'),
    counts.length > 0 ? `with ${upTo}${listText(counts)}` : 'without requests or faults',
    opening === 'settled' && 'after their first messages have arrived',
    typeof opening === 'object' && `after ${pluralize(opening.length, 'scripted event')}`,
    clauses.length > 0 && `where ${listText(clauses)}`,
  ]
    .filter(Boolean)
    .join(', ')
}

/** Whether a request of the search, as opposed to the opening, cannot go to some node that would serve it. */
export function hasFixedRequests(protocol: Protocol, scope: WorldScope): boolean {
  const servers = nodesServingClients(protocol, scope.nodes).length
  return (
    freeRequests(scope).some((request) => isFixed(protocol, scope.nodes, request)) ||
    scope.clients.some(({ nodes }) => nodes.length < servers)
  )
}

function freeRequests({ requests, conditions: { opening } }: WorldScope): ClaimedRequest[] {
  const events = typeof opening === 'object' ? opening : []
  return requests.filter((_, i) => !events.some((event) => 'put' in event && event.put === i))
}

function isFixed(protocol: Protocol, size: number, request: ClaimedRequest): boolean {
  return nodesServing(protocol, size, request).some((node) => !request.nodes.includes(node))
}

function requestWords(protocol: Protocol, scope: WorldScope): string[] {
  const requests = freeRequests(scope).map((request) => ({
    noun: nounOf(request),
    ...request,
    isFixed: isFixed(protocol, scope.nodes, request),
  }))
  const keyOf = ({ noun, isFixed, toAll }: (typeof requests)[number]) =>
    [noun, isFixed, toAll].join()
  return [...new Set(requests.map(keyOf))].map((key) => {
    const group = requests.filter((request) => keyOf(request) === key)
    const { noun, isFixed, toAll, nodes } = group[0] as (typeof requests)[number]
    const where = isFixed
      ? fixedNodesText(group.flatMap((request) => request.nodes))
      : serversText(nodes, scope.nodes, toAll ? 'every' : 'any')
    const areEqual =
      group.length > 1 &&
      group.every(({ propose }) => propose !== undefined && propose === group[0]?.propose)
    return `${pluralize(group.length, areEqual ? `equal ${noun}` : noun)} ${where}`
  })
}

/** Each request has its own node, so `2 writes at nodes 0 and 1` would wrongly include two writes at node 0. */
function fixedNodesText(ofEach: readonly NodeId[]): string {
  const distinct = [...new Set(ofEach)]
  if (distinct.length === 1) return `at node ${distinct[0]}`
  const shares = distinct.map((node) => {
    const count = ofEach.filter((one) => one === node).length
    return `${count} at node ${node}`
  })
  return `(${shares.join(', ')})`
}

function serversText(servers: readonly NodeId[], size: number, which: 'any' | 'every'): string {
  if (servers.length === size) return `at ${which} node`
  if (servers.length === 1) return `at node ${servers[0]}`
  return `at ${which === 'any' ? 'any' : 'each'} of ${nodesText(servers)}`
}

function nounOf({ write, propose, read, submit, command }: ClaimedRequest): string {
  if (write !== undefined) return 'write'
  if (propose !== undefined) return 'proposal'
  if (submit !== undefined) return 'transaction'
  if (read !== undefined) return read === 'lease' ? 'lease read' : 'read'
  return `${command?.kind as string} command`
}

function clientWords(protocol: Protocol, { clients, nodes: size }: WorldScope): string[] {
  const servers = nodesServingClients(protocol, size)
  const whereOf = (nodes: readonly NodeId[]) =>
    nodes.length < servers.length ? `at node ${nodes[0]}` : serversText(nodes, size, 'any')
  return [...new Set(clients.map(({ nodes }) => whereOf(nodes)))].map((where) => {
    const counts = clients.flatMap(({ nodes, requests }) =>
      whereOf(nodes) === where ? requests : [],
    )
    const [first = 0] = counts
    const requests = counts.every((count) => count === first)
      ? pluralize(first, 'request') + (counts.length > 1 ? ' each' : '')
      : `${listText(counts.map(String))} requests`
    return `${pluralize(counts.length, 'client')} (${requests}, ${where})`
  })
}

function boundWords(protocol: Protocol, { bounds }: WorldScope): string[] {
  const { timeouts, crashes, restarts, losses, duplications, blocks } = bounds
  const isPermanent = restarts === 0 && hasNodesThat('recover', protocol)
  return [
    ...(typeof timeouts === 'object'
      ? Object.entries(timeouts).flatMap(([timer, bound]) => boundText(bound, `${timer} timeout`))
      : boundText(timeouts, 'timeout')),
    ...boundText(crashes, 'crash', 'crashes').map((text) =>
      isPermanent ? `${text} without a restart` : text,
    ),
    ...(restarts === 'any' || crashes === 0 ? [] : boundText(restarts, 'restart')),
    ...boundText(losses, 'lost message'),
    ...boundText(duplications, 'duplicated message'),
    ...boundText(blocks, 'block'),
  ]
}

function boundText(bound: WorldBound | undefined, one: string, many = `${one}s`): string[] {
  if (bound === undefined || bound === 0) return []
  if (bound === 'any') return [`any number of ${many}`]
  return [`${formatInteger(bound)} ${bound === 1 ? one : many}`]
}
