import { toHex } from '../../base/hex.ts'
import { compared } from '../../checkers/compared.ts'
import { orderFlaw } from '../../checkers/prefix-order.ts'
import { valueText } from '../../checkers/value-text.ts'
import type { NodeId, RequestId } from '../../model/identity.ts'
import type { Output, Reply } from '../../model/output.ts'
import { examined } from '../../model/verdict.ts'
import { type Fail, type Outputs, outputHistory } from './output-history.ts'

/** A decision has index 0. Each node's part is the last index that it has output since it started. */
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
  readonly shape: 'decision' | 'log'
  /** Byzantine nodes, whose outputs are ignored. */
  readonly byzantine: ReadonlySet<NodeId>
  /** The keys of what clients submitted (see `requestKey`). Undefined if other values may become final too. */
  readonly asked: Pick<ReadonlySet<string>, 'has'> | undefined
  /** Returns what is wrong with the result in a reply, if anything. */
  readonly replyFlaw?: (reply: Reply) => string | undefined
}

/**
 * A key for a proposed value or a request. A request's key includes its client, because no one else may have
 * made it.
 */
export function requestKey(value: Uint8Array, request?: RequestId): string {
  const digits = toHex(value)
  return request ? `${digits} of ${request.client}, ${request.sequence}` : digits
}

/** The safety properties of decisions and of logs. Linearizability of reads has a history of its own. */
export function finalOutputsHistory({ shape, byzantine, asked, replyFlaw }: FinalOutputOptions) {
  const lasting = shape === 'decision' ? 'decisions last' : 'committed entries last'
  const isFinal = (output: Output): output is Final | Extract<Output, { kind: 'restored' }> =>
    shape === 'decision'
      ? output.kind === 'decided'
      : output.kind === 'committed' || output.kind === 'restored'
  const reached = ({ byNode }: FinalOutputs) =>
    byNode.flatMap((index) => (index === undefined ? [] : index || 1))
  const requests = ({ first }: FinalOutputs) =>
    examined(first.filter((one) => one?.value !== undefined).length, 'request')
  const decisions = (outputs: FinalOutputs) => examined(reached(outputs).length, 'decision')
  return outputHistory<FinalOutput, number>(byzantine, {
    properties:
      shape === 'decision'
        ? {
            [lasting]: (outputs) => compared(reached(outputs), 'decision'),
            ...(asked && { validity: decisions }),
            integrity: decisions,
          }
        : {
            [lasting]: (outputs) => compared(reached(outputs), 'entry', 'entries'),
            ...(asked && { validity: requests }),
            'exactly once': requests,
            'prefix order': ({ first }) =>
              examined(
                first.filter(Boolean).slice(1).length,
                'pair of entries',
                'pairs of entries',
              ),
            linearizability: () => examined(0, 'read'),
          },
    observes: ({ outputs, replies }) =>
      outputs.some(isFinal) || replies.some((one) => replyFlaw?.(one)),
    update({ first, byNode }, { node, isCrash, outputs, replies, hasOwnApplication }, fail) {
      if (isCrash) byNode[node] = undefined
      for (const output of outputs.filter(isFinal)) {
        const last = byNode[node]
        byNode[node] = output.kind === 'decided' ? 0 : output.index
        if (output.kind !== 'restored') addOutput(first, output, asked, lasting, fail)
        if (output.kind !== 'decided') {
          const flaw = orderFlaw(last, output)
          if (flaw) fail('prefix order', flaw)
        } else if (last !== undefined) fail('integrity', `decided ${valueText(output.value)} twice`)
      }
      if (hasOwnApplication) return
      for (const flaw of replies.flatMap((one) => replyFlaw?.(one) ?? []))
        fail('linearizability', flaw)
    },
  })
}

type Final = Extract<Output, { readonly kind: 'decided' | 'committed' }>

function addOutput(
  first: FinalOutputs['first'],
  output: Final,
  asked: FinalOutputOptions['asked'],
  lasting: string,
  fail: Fail,
): void {
  const { index, entry } = finalOutputOf(output)
  const { key, text, value, ran } = entry
  const known = first[index]
  if (known?.key === key) return
  const earlier = first.find((other) => other !== known && ran !== undefined && other?.ran === ran)
  if (asked && value !== undefined && !asked.has(value))
    fail('validity', `has ${text}, which no client submitted`)
  if (known) fail(lasting, `has ${text}, but an earlier output was: ${known.text}`)
  if (earlier) fail('exactly once', `has ${text}, but an earlier output was: ${earlier.text}`)
  first[index] ??= entry
}

function finalOutputOf(output: Final): { readonly index: number; readonly entry: FinalOutput } {
  if (output.kind === 'decided') {
    const text = `decided ${valueText(output.value)}`
    const value = requestKey(output.value)
    return { index: 0, entry: { key: `decided ${value}`, text, value, ran: undefined } }
  }
  const { index, term, command, request, applied } = output
  const where = `at index ${index} in term ${term ?? 0}`
  if (!request) {
    const text = `committed an internal entry${command.length > 0 ? ` ${valueText(command)}` : ''} ${where}`
    return {
      index,
      entry: { key: `${toHex(command)} ${where}`, text, value: undefined, ran: undefined },
    }
  }
  const name = `request ${request.sequence} of client ${request.client}`
  const what = `${applied ? 'run' : 'skipped'} ${name}`
  const key = `${what}, ${toHex(command)}, ${where}`
  const text = `${what}, ${valueText(command)}, ${where}`
  const value = requestKey(command, request)
  return { index, entry: { key, text, value, ran: applied ? name : undefined } }
}
