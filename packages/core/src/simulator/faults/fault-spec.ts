import type { NodeId } from '../../model/index.ts'
import { didYouMean } from '../../model/nearest-name.ts'
import { formatMessageName, type MessageName, parseMessageName } from '../in-flight/message-name.ts'
import { largestDriftPpm } from '../node/clock.ts'
import { formatTiming, parseTiming, triggersIn } from '../triggers/timing.ts'
import type { Fault, FaultAction, MessageAction, Side, Target } from './fault.ts'
import { faultForms } from './fault-forms.ts'
import {
  formatSide,
  formatTarget,
  parseNodes,
  parseSide,
  parseTarget,
  type TargetNames,
} from './target-spec.ts'
import {
  formatDuration,
  formatShare,
  parseDuration,
  parseFactor,
  parseShare,
  parseSignedDuration,
} from './units.ts'

/** Whether a fault of this kind is instantaneous, and so has no duration. */
export function isMomentary({ kind }: FaultAction): boolean {
  return ['restart', 'heal', 'drop', 'deliver', 'reseed', 'reset', 'redeliver'].includes(kind)
}

/**
 * Parses a fault as written on the command line and in scenarios: a kind, its arguments, `@` and a time, `+`
 * and a duration.
 * @param nodes the number of nodes
 * @param roles the protocol's roles, which may be targets
 * @param messages the protocol's message kinds (default: any)
 * @param run the triggers that the fault may wait for, whether the protocol has configurations, and its leader's role
 * @throws RangeError with a one-line message that says what is wrong, where, and how to fix it
 */
export function parseFault(
  spec: string,
  nodes: number,
  roles: readonly string[],
  messages?: readonly string[],
  run: {
    readonly triggers?: readonly string[]
    readonly hasMembership?: boolean
    readonly leaderRole?: string | undefined
  } = {},
): Fault {
  try {
    const match = /^([a-z-]+)(?::(.*))?@([^@+]+)(?:\+([^@]+))?$/.exec(spec)
    const named = match?.[1] ?? spec.split(/[:@]/)[0] ?? ''
    const kinds = Object.keys(faultForms)
    const form = Object.hasOwn(faultForms, named) ? faultForms[named] : undefined
    if (!match) {
      throw new RangeError(
        form
          ? `expected a value like ${form}`
          : `expected a value like ${faultForms.crash} or ${faultForms.partition}`,
      )
    }
    const [, , what, at, duration] = match
    if (!form)
      throw new RangeError(
        `unknown kind '${named}': the kinds are ${kinds.join(', ')}${didYouMean(named, kinds)}`,
      )
    const timing = parseTiming(at as string, isMessageFault(named) ? [] : (run.triggers ?? []))
    const hasTrigger = triggersIn(timing).length > 0
    const names = {
      nodes,
      roles,
      leaderRole: run.leaderRole,
      hasMembership: run.hasMembership ?? false,
      hasTrigger,
    }
    const action = isMessageFault(named)
      ? { kind: named, message: parseMessage(what ?? '', nodes, messages, form) }
      : parseAction(named, what ?? '', names, form)
    if (duration !== undefined && isMomentary(action))
      throw new RangeError(`a ${action.kind} has no duration: expected a value like ${form}`)
    if (duration === undefined && action.kind === 'hold')
      throw new RangeError(`the duration is missing: expected a value like ${form}`)
    return {
      action,
      ...timing,
      forMicros: duration === undefined ? undefined : parseDuration(duration),
    }
  } catch (error) {
    throw new RangeError(
      `fault '${spec}': ${error instanceof Error ? error.message : String(error)}`,
    )
  }
}

const messageKinds = ['drop', 'deliver', 'hold', 'repeat'] as const

function isMessageFault(kind: string): kind is MessageAction['kind'] {
  return (messageKinds as readonly string[]).includes(kind)
}

function parseMessage(
  text: string,
  nodes: number,
  known: readonly string[] | undefined,
  form: string,
): MessageName {
  const name = parseMessageName(text)
  if (!name) {
    const like = '1>0:requestVote@152ms: the sender, the receiver, the kind, and when it was sent'
    throw new RangeError(`expected a value like ${form}, with a MESSAGE like ${like}`)
  }
  for (const node of [name.from, name.to]) parseNodes(String(node), nodes)
  if (!known) return name
  // Settings arrive in lower case, but message kinds may have capitals.
  const plain = name.message.toLowerCase()
  const message =
    known.find((kind) => kind === name.message) ??
    known.find((kind) => kind.toLowerCase() === plain)
  if (message !== undefined) return { ...name, message }
  const near = didYouMean(name.message, known)
  throw new RangeError(
    `'${name.message}' is not a message kind: there are ${known.join(', ') || 'none'}${near}`,
  )
}

function parseAction(kind: string, what: string, names: TargetNames, form: string): FaultAction {
  const { nodes } = names
  const target = (text: string): Target => parseTarget(text, names)
  if (what.includes('@')) throw new RangeError(`expected a value like ${form}`)
  const [first = '', second = '', ...more] = what.split(':')
  if (more.length > 0 || (kind === 'heal' && what !== ''))
    throw new RangeError(`expected a value like ${form}`)
  switch (kind) {
    case 'crash':
    case 'restart':
    case 'pause':
    case 'isolate':
    case 'reset':
    case 'redeliver':
    case 'disk-lies':
    case 'disk-loss':
    case 'disk-corrupt':
      return { kind, target: target(what) }
    case 'partition':
      if (hasNames(what)) return { kind, groups: [], sides: parseSides(what.split('|'), names) }
      return { kind, groups: parseGroups(what, nodes) }
    case 'cut': {
      const [from, to, extra] = what.split('>')
      if (!from || !to || extra !== undefined) throw new RangeError(`expected a value like ${form}`)
      if (hasNames(what)) return { kind, from: [], to: [], sides: parseSides([from, to], names) }
      return { kind, from: parseNodes(from, nodes), to: parseNodes(to, nodes) }
    }
    case 'loss':
    case 'duplicate':
    case 'reorder':
      return { kind, probability: parseShare(what) }
    case 'delay':
      return { kind, extraMicros: parseDuration(what) }
    case 'slow':
    case 'disk-slow':
      return { kind, target: target(first), factor: parseFactor(second) }
    case 'clock':
      return { kind, target: target(first), jumpMicros: parseSignedDuration(second) }
    case 'drift': {
      const ppm = /^([+-]?\d+)ppm$/.exec(second)
      if (!ppm) throw new RangeError(`'${second}' is not a drift: expected a value like 200ppm`)
      if (Math.abs(Number(ppm[1])) > largestDriftPpm)
        throw new RangeError(
          `'${second}' is too large: a clock drifts by ${largestDriftPpm}ppm at most`,
        )
      return { kind, target: target(first), ppm: Number(ppm[1]) }
    }
    case 'heal':
      return { kind }
    case 'reseed':
      if (!/^\d+$/.test(what) || !Number.isSafeInteger(Number(what)))
        throw new RangeError(`'${what}' is not a seed: write an integer, like ${form}`)
      return { kind, seed: Number(what) }
    default:
      throw new RangeError(`unknown kind '${kind}'`)
  }
}

/** Whether the sides of a partition or a cut have targets other than node ids. */
function hasNames(text: string): boolean {
  return /[a-z]/i.test(text)
}

function parseSides(texts: readonly string[], names: TargetNames): Side[] {
  const sides = texts.map((text) => parseSide(text, names))
  checkGroups(sides.map((side) => side.flatMap((one) => (one.kind === 'nodes' ? one.nodes : []))))
  if (sides.flat().filter(({ kind }) => kind === 'rest').length > 1)
    throw new RangeError(`'rest' is named twice: it can be on one side only`)
  return sides
}

function parseGroups(text: string, nodes: number): NodeId[][] {
  return checkGroups(text.split('|').map((group) => parseNodes(group, nodes)))
}

function checkGroups(groups: NodeId[][]): NodeId[][] {
  if (groups.length < 2)
    throw new RangeError(
      `a partition has two groups or more: expected a value like ${faultForms.partition}`,
    )
  const seen = new Set<NodeId>()
  for (const node of groups.flat()) {
    if (seen.has(node))
      throw new RangeError(
        `node ${node} is in two groups: the groups of a partition must not overlap`,
      )
    seen.add(node)
  }
  return groups
}

/** The inverse of `parseFault`. */
export function formatFault(fault: Fault): string {
  const when = `@${formatTiming(fault)}`
  const duration = fault.forMicros === undefined ? '' : `+${formatDuration(fault.forMicros)}`
  const what = formatSubject(fault.action)
  return `${fault.action.kind}${what === '' ? '' : `:${what}`}${when}${duration}`
}

function formatSubject(action: FaultAction): string {
  switch (action.kind) {
    case 'partition':
      return (action.sides?.map(formatSide) ?? action.groups).join('|')
    case 'cut':
      return (action.sides?.map(formatSide) ?? [action.from, action.to]).join('>')
    case 'loss':
    case 'duplicate':
    case 'reorder':
      return formatShare(action.probability)
    case 'delay':
      return formatDuration(action.extraMicros)
    case 'slow':
    case 'disk-slow':
      return `${formatTarget(action.target)}:${action.factor}x`
    case 'clock':
      return `${formatTarget(action.target)}:${action.jumpMicros < 0 ? '' : '+'}${formatDuration(action.jumpMicros)}`
    case 'drift':
      return `${formatTarget(action.target)}:${action.ppm}ppm`
    case 'heal':
      return ''
    case 'reseed':
      return String(action.seed)
    case 'drop':
    case 'deliver':
    case 'hold':
    case 'repeat':
      return formatMessageName(action.message)
    default:
      return formatTarget(action.target)
  }
}
