import { isMap, isSet } from '@quorate/primitives/realms'
import type { Micros, NodeId, RequestId } from './identity.ts'
import type { Outcome, Output } from './output.ts'
import { requestId } from './request-id.ts'
import { bool, bytes, list, natural, option, type Type, text, union } from './schema/index.ts'
import { checkMatches, describeValue } from './schema/mismatch.ts'

// Checks of the arguments that a node passes to its host. The simulator and the model checker share them, so
// that a mistake is reported in the call that makes it, with the same message. Each throws a RangeError.

/** @param nodes how many nodes there are */
export function checkReceiver(to: NodeId, message: unknown, nodes: number): void {
  if (to >>> 0 === to && to < nodes) return
  throw new RangeError(`${sendText(to, message)}: ${noSuchNode(to, nodes)}`)
}

/** A call of `send` as an error message names it: `send(7, ask)`. */
function sendText(to: NodeId, message: unknown): string {
  const kind = (message as { readonly kind?: unknown } | undefined)?.kind
  return `send(${describeValue(to)}, ${typeof kind === 'string' ? kind : describeValue(message)})`
}

function noSuchNode(node: NodeId, nodes: number): string {
  const known = nodes === 1 ? 'the only node is 0' : `the nodes are 0 to ${nodes - 1}`
  return `there is no node ${describeValue(node)} (${known})`
}

export function checkMessage(type: Type<unknown>, to: NodeId, message: unknown): void {
  try {
    checkMatches(type, message, 'message')
  } catch (error) {
    throw new RangeError(`${sendText(to, message)}: ${(error as RangeError).message}`)
  }
}

export function checkDelay(timer: string, delay: Micros): void {
  if (typeof delay === 'number' && !Number.isNaN(delay)) return
  const call = `setTimer(${describeValue(timer)}, ${describeValue(delay)})`
  throw new RangeError(`${call}: the delay must be a number of microseconds`)
}

/** `Output` as a schema. The checkers do without the fields that are optional here. */
const outputType = union({
  decided: { value: bytes },
  committed: {
    index: natural,
    term: option(natural),
    command: bytes,
    request: option(requestId),
    applied: option(bool),
  },
  restored: { index: natural, term: option(natural) },
  mined: { block: text, height: natural },
  adopted: { tip: text, height: natural, disconnected: natural, connected: list(text) },
  finalised: { block: text, height: natural },
  custom: { name: text },
}) as Type<unknown>

export function checkOutput(output: Output): void {
  if (output?.kind === 'custom') return checkCustomOutput(output)
  checkMatches(outputType, output, 'output(event): event')
  if (output.kind === 'adopted' && (output.connected.at(-1) ?? output.tip) !== output.tip)
    throw new RangeError('output(event): connected must end with the tip')
}

function checkCustomOutput({ value, ...named }: Extract<Output, { kind: 'custom' }>): void {
  checkMatches(outputType, named, 'output(event): event')
  JSON.stringify(value, (_, part) => {
    if (!['bigint', 'function'].includes(typeof part) && !(isSet(part) || isMap(part))) return part
    throw new RangeError(
      'output(event): event.value may hold only numbers, strings, booleans, bytes, arrays and objects',
    )
  })
}

const outcomeType = union({
  done: { result: bytes },
  refused: { reason: text, leader: option(natural) },
}) as Type<unknown>

/** @param nodes how many nodes there are */
export function checkReply(request: RequestId, outcome: Outcome, nodes: number): void {
  const call = 'reply(request, outcome)'
  checkMatches(requestId as Type<unknown>, request, `${call}: request`)
  checkMatches(outcomeType, outcome, `${call}: outcome`)
  if (outcome.kind === 'refused' && outcome.leader !== undefined && outcome.leader >= nodes)
    throw new RangeError(`${call}: outcome.leader: ${noSuchNode(outcome.leader, nodes)}`)
}
