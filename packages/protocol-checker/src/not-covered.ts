import type { ExplorationResult, LivenessResult } from '@quorate/model-checker'
import { hasLeases } from '@quorate/model-checker/deep/deep-requests'
import { maxListLength } from '@quorate/model-checker/node/draws'
import { containsWorld } from '@quorate/model-checker/setup/world-sizes'
import { kindOfCommand } from '@quorate/properties/specification/own-commands'
import type { Protocol } from '@quorate/protocol-api'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { faultWords } from '@quorate/protocol-api/system-model/declared-faults'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { CheckedWorld, CheckSubject } from './check-subject.ts'
import { untriedFaults, withLossesByDelay } from './untried-faults.ts'
import { deepBounds } from './world-text.ts'

export const combinedWorlds = 'runs that combine several configurations'

/** A world whose every state was seen. */
export interface ExploredWorld {
  readonly world: CheckedWorld
  readonly result: ExplorationResult
  /** The goals that were checked in it. */
  readonly liveness?: readonly LivenessResult[]
}

/**
 * The features and faults of a protocol that none of these worlds contains. They are derived from the protocol's
 * schema and system model, so they are also right for a user's protocol.
 */
export function notCoveredBy(subject: CheckSubject, explored: readonly ExploredWorld[]): string[] {
  const { protocol } = subject
  if (!protocol) return ['other values of the parameters', 'crashes and duplicated messages']
  const worlds = explored.map(({ world }) => world.data as CheckWorld)
  const none = (has: (world: CheckWorld) => unknown) => !worlds.some(has)
  const clocksStandStill = none(
    ({ clock = 'still', timing }) => clock !== 'still' || timing === 'lockstep',
  )
  const hasGoals = explored.some(({ liveness }) => liveness?.length)
  const tried = explored.map(({ result }) => (hasGoals ? result : withLossesByDelay(result)))
  const faults = untriedFaults(subject, tried).filter(
    (fault) => !(clocksStandStill && (fault === 'drift' || fault === 'jump')),
  )
  return [
    'more nodes, requests or faults',
    ...faults.map((fault) => faultWords[fault]),
    ...Object.entries(deepBounds).map(
      ([name, noun]) =>
        !none(({ bounds }) => bounds?.[name as keyof typeof deepBounds]) &&
        `${noun}s, which only the deep search tries`,
    ),
    ...listed('command', unusedCommands(protocol, explored)),
    ...listed(
      'timer',
      protocol.node.schema.timers.filter((timer) => none((world) => mayFire(world, timer))),
    ),
    ...listed('message', unsentMessages(protocol, explored)),
    protocol.node.prototype.connectionLost && 'notifications of a lost connection',
    !none(({ twins, attackers }) => twins?.length || attackers?.length) &&
      'Byzantine behaviour other than these twins and attacks',
    !none(({ twins }) => twins?.length) &&
      none(hasTwinWithTwoRequests) &&
      'twins whose copies get different requests',
    clocksStandStill && 'clocks that advance',
    !none(({ commands }) => commands?.length) && 'other values in requests',
    ...untriedDraws(explored),
    !none(({ opening }) => typeof opening === 'object') && 'other orders of the scripted events',
    !worlds.some((large) => worlds.every((small) => containsWorld(large, small))) && combinedWorlds,
  ].filter((item) => typeof item === 'string')
}

/** The values that `host.random()` returned in these searches, in ascending order. */
export function drawsIn(searches: readonly Pick<ExploredWorld, 'result'>[]): number[] {
  return [...new Set(searches.flatMap(({ result }) => result.draws ?? []))].sort((a, b) => a - b)
}

function untriedDraws(explored: readonly ExploredWorld[]): string[] {
  const draws = drawsIn(explored)
  const isCapped = explored.some((one) => !one.world.options.draws && drawsIn([one]).length > 1)
  const isSearched = (one: ExploredWorld) => !one.world.options.draws && drawsIn([one]).length > 2
  const lists = explored.some(isSearched)
  const fixed = drawsIn(explored.filter((one) => !isSearched(one)))
  const named = lists ? [...new Set([draws[0], ...fixed, draws.at(-1)])] : draws
  const except = lists ? `, except in a choice from a list of at most ${maxListLength} items` : ''
  return [
    `values of host.random() other than ${named.join(' and ')}${except}`,
    `a second value of host.random() at start-up${isCapped ? ', or after three calls in one step' : ''}`,
  ].slice(0, draws.length)
}

function hasTwinWithTwoRequests({ twins = [], commands = [], clients = [] }: CheckWorld): boolean {
  const mayReachSecondCopy = ({ node = 'any', copy }: (typeof commands)[number]) =>
    node === 'any' || copy === 'second'
  return twins.length > 0 && (clients.length > 0 || commands.some(mayReachSecondCopy))
}

function listed(what: string, names: readonly string[]): string[] {
  return names.length === 0 ? [] : [`the ${what}${names.length > 1 ? 's' : ''} ${listText(names)}`]
}

function kindsOf(union: unknown): readonly string[] {
  return (union as { readonly kinds?: readonly string[] }).kinds ?? []
}

function mayFire({ bounds: { timeouts } = {} }: CheckWorld, timer: string): boolean {
  return Boolean(typeof timeouts === 'object' ? timeouts[timer] : timeouts)
}

/** The kinds of command that these searches have sent. */
export function commandKindsIn(explored: readonly ExploredWorld[]): string[] {
  return explored.flatMap(({ world, result }) => [
    ...(world.options.commands ?? []).map(({ command }) => kindOfCommand(command)),
    ...(result.commandKinds ?? []),
  ])
}

function unusedCommands(protocol: Protocol, explored: readonly ExploredWorld[]): string[] {
  const { node, requests, shape } = protocol
  const used = commandKindsIn(explored)
  const unused = kindsOf(node.schema.command).filter((kind) => !used.includes(kind))
  if (!requests.read || shape !== 'log' || unused.includes('read')) return unused
  // Reads and lease reads need not be separate kinds.
  const checked = explored.filter(({ world }) => world.options.application !== undefined)
  if (checked.length === 0) return [...unused, 'read']
  const hasClock = checked.some(({ world }) => world.options.clock === 'global')
  return !hasClock && hasLeases(protocol) ? [...unused, 'lease read'] : unused
}

function unsentMessages({ node }: Protocol, explored: readonly ExploredWorld[]): string[] {
  const mayBeSent = (kind: string) =>
    explored.some(({ result }) => result.messageKinds?.includes(kind) ?? true)
  return kindsOf(node.schema.message).filter((kind) => !mayBeSent(kind))
}
