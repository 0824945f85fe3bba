import { didYouMean } from '@quorate/primitives/nearest-name'
import type { NodeId } from '@quorate/protocol-api'
import { formatShare, parseFactor, parseShare } from '@quorate/protocol-api/text/units'
import { formatMessageName, type MessageName, parseMessageName } from '../in-flight/message-name.ts'
import { largestDriftPpm } from '../node/clock.ts'
import type { Side, Target } from './fault.ts'
import {
  formatTarget,
  parseNodes,
  parseSide,
  parseTarget,
  parseTargetWithRegions,
  type TargetNames,
} from './target-spec.ts'

export interface ArgumentNames extends TargetNames {
  /** The protocol's message kinds (default: any). */
  readonly messages: readonly string[] | undefined
  /** The fault's syntax, for error messages. */
  readonly form: string
}

/** The syntax of a fault's arguments, which stand between its kind and its time. */
export interface ArgumentSpec<Arguments> {
  /** @throws RangeError with a one-line message that says how to fix the input */
  parse(text: string, names: ArgumentNames): Arguments
  format(values: Arguments): string
}

export const targetSpec: ArgumentSpec<{ target: Target }> = {
  parse: (text, names) => ({ target: parseTarget(text, names) }),
  format: ({ target }) => formatTarget(target),
}

/** The signs that structure a fault are left out, since names match without them. */
function formatRegionNames(regions: readonly string[]): string {
  return regions.map((region) => region.replace(/[,:@] ?/g, ' ')).join(',')
}

/** A target that keeps the names of its regions, for a fault that treats a region as more than its nodes. */
export const regionalTargetSpec: ArgumentSpec<{ target: Target; regions?: readonly string[] }> = {
  parse: parseTargetWithRegions,
  format: ({ target, regions }) => (regions ? formatRegionNames(regions) : formatTarget(target)),
}

export const shareSpec: ArgumentSpec<{ probability: number }> = {
  parse: (text) => ({ probability: parseShare(text) }),
  format: ({ probability }) => formatShare(probability),
}

export const messageSpec: ArgumentSpec<{ message: MessageName }> = {
  parse: (text, names) => ({ message: parseMessage(text, names) }),
  format: ({ message }) => formatMessageName(message),
}

/** Senders, receivers, and optionally the positions of messages on each link: `0>1,2` or `0>1#2,3`. */
export const sentSpec: ArgumentSpec<{
  target: Target
  receivers: readonly NodeId[]
  positions?: readonly number[]
}> = {
  parse(text, names) {
    const [, from, to, positions] =
      /^([^>]+)>([\d,]+)(?:#([1-9]\d*(?:,[1-9]\d*)*))?$/.exec(text) ?? []
    if (!from || !to)
      throw new RangeError(
        `expected a value like ${names.form}${text.includes('#') ? ', or like 0>1#2,3 with positions from 1' : ''}`,
      )
    return {
      target: parseTarget(from, names),
      receivers: parseNodes(to, names.nodes),
      ...(positions && { positions: positions.split(',').map(Number) }),
    }
  },
  format: ({ target, receivers, positions }) =>
    `${formatTarget(target)}>${receivers.join()}${positions ? `#${positions.join()}` : ''}`,
}

/** A target and one more argument, as in `leader:10x`. */
export function targetAnd<Rest>(rest: ArgumentSpec<Rest>): ArgumentSpec<{ target: Target } & Rest> {
  return {
    parse(text, names) {
      const [first = '', second = ''] = text.split(':')
      return { ...targetSpec.parse(first, names), ...rest.parse(second, names) }
    },
    format: (values) => `${formatTarget(values.target)}:${rest.format(values)}`,
  }
}

export const slowdownSpec = targetAnd({
  parse: (text) => ({ factor: parseFactor(text) }),
  format: ({ factor }) => `${factor}x`,
})

export function parseDrift(text: string): number {
  if (!/^[+-]?\d+ppm$/.test(text))
    throw new RangeError(`'${text}' is not a drift: expected a value like 200ppm`)
  const ppm = Number.parseInt(text, 10)
  if (Math.abs(ppm) > largestDriftPpm)
    throw new RangeError(`'${text}' is too large: a clock drifts by ${largestDriftPpm}ppm at most`)
  return ppm
}

function parseMessage(text: string, { nodes, messages: known, form }: ArgumentNames): MessageName {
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

/** Whether the sides of a partition or a cut have targets other than node ids. A region may be an IP address. */
export function hasNames(text: string): boolean {
  return /[\p{L}.]/u.test(text)
}

export function parseSides(texts: readonly string[], names: ArgumentNames): Side[] {
  const sides = texts.map((text) => parseSide(text, names))
  const idsOf = (side: Side) => side.flatMap((one) => (one.kind === 'nodes' ? one.nodes : []))
  checkGroups(sides.map(idsOf), names)
  if (sides.flat().filter(({ kind }) => kind === 'rest').length > 1)
    throw new RangeError(`'rest' is named twice: it can be on one side only`)
  return sides
}

export function checkGroups(groups: NodeId[][], { form }: ArgumentNames): NodeId[][] {
  if (groups.length < 2)
    throw new RangeError(`a partition has two groups or more: expected a value like ${form}`)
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
