import { toHex } from '@quorate/primitives/hex'
import { blockText } from '@quorate/properties/chain/block-text'
import { plainValueWords, resultWords } from '@quorate/properties/specification/request-text'
import { hexText } from '@quorate/properties/value-text'
import type { Outcome, Output } from '@quorate/protocol-api/contract/output'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import type { ReadBytes } from './view-words.ts'

const commits = 'commits entry'
const finalises = 'finalises'
const slot = new RegExp(`^${commits} \\d+|(?<=^${finalises} .* )\\d+$`)

/** Describes a node's output, as the text after the node's name: `decides 02`. */
export function outputText(output: Output, read: ReadBytes = hexText): string {
  const bytesText = (bytes: Uint8Array) => read(toHex(bytes))
  switch (output.kind) {
    case 'decided':
      return `decides ${bytesText(output.value)}`
    case 'committed': {
      const { index, term, command, request, applied } = output
      const whose = request ? ` of client ${request.client}` : ''
      const what = command.length === 0 ? '' : `: ${bytesText(command)}${whose}`
      return `${commits} ${index}, term ${term}${what}${what && request && !applied ? ', without running it' : ''}`
    }
    case 'restored':
      return `restores a snapshot up to entry ${output.index}, term ${output.term}`
    case 'mined':
      return `finds block ${blockText(output.block)} at height ${output.height}`
    case 'adopted': {
      const undone = output.disconnected === 0 ? '' : `, undoing ${output.disconnected}`
      return `adopts ${blockText(output.tip)} at height ${output.height}${undone}`
    }
    case 'custom':
      return `outputs ${output.name}${output.value === undefined ? '' : ` ${plainValueWords(output.value)}`}`
    case 'finalised':
      return `${finalises} ${blockText(output.block)} at height ${output.height}`
  }
}

/** The place in the log or the chain that a text of `outputText` is about. A diagram keeps only that text of an output. */
export function slotOf(text: string): string | undefined {
  return slot.exec(text)?.[0]
}

/** How a protocol's results are encoded. */
export type ResultType = Pick<Protocol, 'result'>

/**
 * Describes a reply, as the text after the node's name: `replies to client 0: granted(token: 1)`.
 * @param read formats a result whose type the protocol does not declare
 */
export function replyText(
  client: string,
  outcome: Outcome,
  protocol: ResultType,
  read: ReadBytes,
  roles?: NodeRoles,
): string {
  const verb = outcome.kind === 'refused' ? 'refuses' : 'replies to'
  return `${verb} ${client}: ${outcomeText(outcome, protocol, read, roles)}`
}

/** The result, or why there is none. */
export function outcomeText(
  outcome: Outcome,
  protocol: ResultType,
  read: ReadBytes,
  roles?: NodeRoles,
): string {
  if (outcome.kind === 'refused') {
    return outcome.leader === undefined
      ? outcome.reason
      : `${outcome.reason}, ask ${nodeName(roles, outcome.leader)}`
  }
  if (protocol.result) return resultWords(protocol, outcome.result)
  return outcome.result.length === 0 ? 'done' : read(toHex(outcome.result))
}
