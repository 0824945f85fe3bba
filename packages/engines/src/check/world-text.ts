import { timeSpan } from '@quorate/core/base/quantity'
import { formatInteger, pluralize } from '@quorate/core/experiments'
import type { Protocol } from '@quorate/core/model'
import { nodeName } from '@quorate/core/model/roles'
import type { CheckWorld } from '@quorate/core/model-checker'
import { rolesOfNodes } from '@quorate/core/system-model/role-assignment'

/** A world and its bounds, in words: `3 nodes, 2 writes, up to 2 election timeouts and 1 crash`. */
export function worldText(protocol: Protocol, world: CheckWorld): string {
  const parts = [
    pluralize(world.nodes, 'node'),
    ...commandWords(world),
    ...clientWords(world),
    ...twinWords(world),
    ...attackerWords(world),
  ]
  const limits = boundWords(world)
  if (limits.length > 0) parts.push(`up to ${limits.join(', ')}`)
  for (const [field, value] of Object.entries(world.atMost ?? {}))
    parts.push(`${field} up to ${value}`)
  for (const { field, is, nodes } of world.only ?? []) {
    const whose = nodes ? ` of ${nodes.join(', ')}` : ''
    parts.push(`${field}${whose} only ${is.join(' or ')}`)
  }
  if (world.timing === 'lockstep') parts.push('in lockstep')
  if (world.clock === 'global') parts.push('no timer fires early')
  if (world.finality === 'assumed')
    parts.push('assuming that no competing branch displaces a final block')
  if (world.driftPpm) parts.push(`clocks drift by ${world.driftPpm.join(', ')} ppm`)
  for (const [node, micros] of (world.jumpMicros ?? []).entries()) {
    const name = nodeName(rolesOfNodes(protocol, world.nodes), node)
    const how = `${micros < 0 ? 'back' : 'forwards'} by ${timeSpan(Math.abs(micros))}`
    if (micros !== 0)
      parts.push(`the clock of ${name} jumps ${how} after ${timeSpan(world.jumpAfterMicros ?? 0)}`)
  }
  if (typeof world.opening === 'object')
    parts.push(`after ${pluralize(world.opening.length, 'event')}`)
  if (world.messagesSurviveSender) parts.push('a crash loses no message')
  if (world.disk === 'asynchronous') parts.push('asynchronous disks')
  if (world.draws && world.draws.length > 1) parts.push(`draws of ${world.draws.join(' and ')}`)
  if (world.startChoices) parts.push('a random start')
  const parameters = Object.entries(world.parameters ?? {})
  if (parameters.length > 0)
    parts.push(parameters.map(([name, value]) => `${name}=${value}`).join(', '))
  return parts.join(', ')
}

function commandWords({ commands = [] }: CheckWorld): string[] {
  const nouns = commands.map(({ write, propose, read, submit, command }) => {
    if (write !== undefined) return 'write'
    if (propose !== undefined) return 'proposal'
    if (submit !== undefined) return 'transaction'
    if (read !== undefined) return read === 'lease' ? 'lease read' : 'read'
    return `${command?.kind as string} command`
  })
  return [...new Set(nouns)].map((noun) =>
    pluralize(nouns.filter((one) => one === noun).length, noun),
  )
}

function clientWords({ clients = [] }: CheckWorld): string[] {
  if (clients.length === 0) return []
  const requests = clients.reduce((sum, one) => sum + one.requests, 0)
  return [
    `${pluralize(clients.length, 'client')} with ${pluralize(requests, 'request')}${clients.length > 1 ? ' in all' : ''}`,
  ]
}

function twinWords({ twins = [] }: CheckWorld): string[] {
  return twins.map(({ node, second, hears = 'in time' }) => {
    const when = hears === 'at once' ? ', immediate delivery' : ''
    if (!second) return `twin ${node} (all see both copies${when})`
    return `twin ${node} (${second.join(', ')} see the second copy${when})`
  })
}

function attackerWords({ attackers = [] }: CheckWorld): string[] {
  return attackers.map(({ node, attack, hears = 'in time' }) => {
    const when = hears === 'at once' ? ', immediate delivery' : ''
    return `attacker ${node} (${attack}${when})`
  })
}

function boundWords({ bounds = {} }: CheckWorld): string[] {
  const { timeouts = 0, crashes, losses, duplications, blocks, lies, depth, states } = bounds
  const boundText = (
    bound: number | 'any' | undefined,
    one: string,
    many = `${one}s`,
  ): string[] => {
    if (bound === undefined || bound === 0) return []
    if (bound === 'any') return [`any number of ${many}`]
    return [`${formatInteger(bound)} ${bound === 1 ? one : many}`]
  }
  const perTimer = typeof timeouts === 'object' ? Object.entries(timeouts) : []
  return [
    ...(typeof timeouts === 'object' ? [] : boundText(timeouts, 'timeout')),
    ...perTimer.flatMap(([timer, bound]) => boundText(bound, `${timer} timeout`)),
    ...boundText(crashes, 'crash', 'crashes'),
    ...boundText(losses, 'loss', 'losses'),
    ...boundText(duplications, 'duplication'),
    ...boundText(blocks, 'block'),
    ...boundText(lies, 'lie'),
    ...boundText(depth, 'event'),
    ...boundText(states, 'state'),
  ]
}
