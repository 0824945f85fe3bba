import { toHex } from '@quorate/primitives/hex'
import { compared } from '@quorate/properties/compared'
import { orderFlaw } from '@quorate/properties/prefix-order'
import { opaqueText } from '@quorate/properties/value-text'
import type { NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import type { Output, Reply } from '@quorate/protocol-api/contract/output'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { type Fail, type Outputs, outputHistory } from './output-history.ts'

/** Each node's part is the last index that it has output since it started. */
type FinalOutputs = Outputs<FinalOutput, number>

/** The output at one index. */
interface FinalOutput {
  /** Equal for equivalent outputs. */
  readonly key: string
  /** The display form, with long values truncated. */
  readonly text: string
  /** The key of the client request (see `requestKey`). Undefined if no client submitted it. */
  readonly value: string | undefined
  /** The request that the state machine ran. Undefined if it ran none. */
  readonly ran: string | undefined
}

/** Which outputs to check, and what they may contain. */
export interface FinalOutputOptions {
  /** The property's name in reports (default: `state-machine safety`). */
  readonly safetyName?: string
  /** Byzantine nodes, whose outputs are ignored. */
  readonly byzantine: ReadonlySet<NodeId>
  /** The keys of what clients submitted (see `requestKey`). Undefined if other values may become final too. */
  readonly asked: Pick<ReadonlySet<string>, 'has'> | undefined
  /** Returns what is wrong with the result in a reply, if anything. */
  readonly replyFlaw?: (reply: Reply) => string | undefined
}

/**
 * A key for a request. It includes the client, because no one else may have made the request.
 */
export function requestKey(value: Uint8Array, request: RequestId): string {
  return `${toHex(value)} of ${request.client}, ${request.sequence}`
}

const isFinal = (output: Output): output is Extract<Output, { readonly index: number }> =>
  output.kind === 'committed' || output.kind === 'restored'

/** The safety properties of logs. Linearizability of reads has a history of its own. */
export function finalOutputsHistory(options: FinalOutputOptions) {
  const { byzantine, asked, replyFlaw, safetyName = 'state-machine safety' } = options
  const requests = ({ first }: FinalOutputs) =>
    examined(first.filter((one) => one?.value !== undefined).length, 'request')
  return outputHistory<FinalOutput, number>(byzantine, {
    properties: {
      [safetyName]: ({ byNode }) =>
        compared(
          byNode.flatMap((index) => index ?? []),
          'entry',
          'entries',
        ),
      ...(asked && { validity: requests }),
      'exactly once': requests,
      'prefix order': ({ first }) =>
        examined(first.filter(Boolean).slice(1).length, 'pair of entries', 'pairs of entries'),
      linearizability: () => examined(0, 'read'),
    },
    observes: ({ outputs, replies }) =>
      outputs.some(isFinal) || replies.some((one) => replyFlaw?.(one)),
    update({ first, byNode }, { node, isCrash, outputs, replies, hasOwnApplication }, fail) {
      if (isCrash) byNode[node] = undefined
      for (const output of outputs.filter(isFinal)) {
        const flaw = orderFlaw(byNode[node], output)
        byNode[node] = output.index
        if (output.kind === 'committed') addOutput(first, output, { asked, safetyName }, fail)
        if (flaw) fail('prefix order', flaw)
      }
      if (hasOwnApplication) return
      for (const flaw of replies.flatMap((one) => replyFlaw?.(one) ?? []))
        fail('linearizability', flaw)
    },
  })
}

type Committed = Extract<Output, { readonly kind: 'committed' }>

function addOutput(
  first: FinalOutputs['first'],
  output: Committed,
  { asked, safetyName }: Pick<FinalOutputOptions, 'asked'> & { readonly safetyName: string },
  fail: Fail,
): void {
  const { index, entry } = finalOutputOf(output)
  const { key, text, value, ran } = entry
  const known = first[index]
  if (known?.key === key) return
  const earlier = first.find((other) => other !== known && ran !== undefined && other?.ran === ran)
  if (asked && value !== undefined && !asked.has(value))
    fail('validity', `has ${text}, which no client submitted`)
  if (known) fail(safetyName, `has ${text}, but an earlier output was: ${known.text}`)
  if (earlier) fail('exactly once', `has ${text}, but an earlier output was: ${earlier.text}`)
  first[index] ??= entry
}

function finalOutputOf(output: Committed): { readonly index: number; readonly entry: FinalOutput } {
  const { index, term, command, request, applied } = output
  const where = `at index ${index} in term ${term ?? 0}`
  if (!request) {
    const text = `committed an internal entry${command.length > 0 ? ` ${opaqueText(command)}` : ''} ${where}`
    return {
      index,
      entry: { key: `${toHex(command)} ${where}`, text, value: undefined, ran: undefined },
    }
  }
  const name = `request ${request.sequence} of client ${request.client}`
  const what = `${applied ? 'run' : 'skipped'} ${name}`
  const key = `${what}, ${toHex(command)}, ${where}`
  const text = `${what}, ${opaqueText(command)}, ${where}`
  const value = requestKey(command, request)
  return { index, entry: { key, text, value, ran: applied ? name : undefined } }
}
