import { valueText } from '../../checkers/value-text.ts'
import { toHex } from '../../model/hex.ts'
import type { NodeId, RequestId } from '../../model/identity.ts'
import type { Output } from '../../model/output.ts'
import { mix, mixText } from '../../model/schema/index.ts'
import type { HistoryVariable } from './history.ts'

/** The first final output at each index. A decision has index 0, and a log entry has its log index. */
interface FinalOutputs {
  readonly first: readonly (FinalOutput | undefined)[]
  /** The first violation among the outputs. */
  readonly fault: Fault | undefined
}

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

interface Fault {
  readonly property: string
  readonly node: NodeId
  readonly message: string
}

/** Which outputs to check, and what they may contain. */
export interface FinalOutputOptions {
  readonly shape: 'decision' | 'log'
  /** Byzantine nodes, whose outputs are ignored. */
  readonly byzantine: ReadonlySet<NodeId>
  /** The keys of what clients submitted (see `requestKey`). Undefined if other values may become final too. */
  readonly asked: Pick<ReadonlySet<string>, 'has'> | undefined
}

/**
 * A key for a proposed value or a request. A request's key includes its client, because no one else may have
 * made it.
 */
export function requestKey(value: Uint8Array, request?: RequestId): string {
  const digits = toHex(value)
  return request ? `${digits} of ${request.client}, ${request.sequence}` : digits
}

/**
 * A history variable of everything that nodes have ever decided or committed, including nodes that have since
 * crashed. It checks that no two outputs differ at one index, that every value was submitted by a client, and
 * that no request runs twice. It does not record which node was first, so that fewer states differ.
 */
export function finalOutputsHistory(options: FinalOutputOptions): HistoryVariable<FinalOutputs> {
  const { shape, byzantine, asked } = options
  const lasting = shape === 'decision' ? 'decisions last' : 'committed entries last'
  const properties = [
    lasting,
    ...(asked ? ['validity'] : []),
    ...(shape === 'log' ? ['exactly once'] : []),
  ]
  return {
    initial: { first: [], fault: undefined },
    observes: ({ node, outputs }) => !byzantine.has(node) && outputs.some(isFinal),
    after: (history, { node, outputs }) =>
      outputs.filter(isFinal).reduce((soFar, output) => {
        const { index, entry } = finalOutputOf(output)
        return withOutput(soFar, asked, lasting, node, index, entry)
      }, history),
    identity: {
      hash: ({ first, fault }) =>
        first.reduce((hash, entry) => mixText(hash, entry?.key ?? ''), mix(0, fault ? 1 : 0)),
      equal: (left, right) =>
        left.fault?.property === right.fault?.property &&
        left.first.length === right.first.length &&
        left.first.every((entry, index) => entry?.key === right.first[index]?.key),
    },
    unordered: true,
    // Only a violation names a node.
    rename: ({ first, fault }, renaming) => ({
      first,
      fault: fault && { ...fault, node: renaming[fault.node] as NodeId },
    }),
    always: properties.map((property) => ({
      property,
      broken: ({ fault }) =>
        fault?.property === property ? { nodes: [fault.node], message: fault.message } : undefined,
    })),
  }
}

type Final = Extract<Output, { readonly kind: 'decided' | 'committed' }>

const isFinal = (output: Output): output is Final =>
  output.kind === 'decided' || output.kind === 'committed'

function withOutput(
  history: FinalOutputs,
  asked: FinalOutputOptions['asked'],
  lasting: string,
  node: NodeId,
  index: number,
  entry: FinalOutput,
): FinalOutputs {
  if (history.fault) return history
  const { text, value, ran } = entry
  const known = history.first[index]
  if (known?.key === entry.key) return history
  const fault = (property: string, why: string): FinalOutputs => ({
    ...history,
    fault: { property, node, message: `node ${node} has ${text}, ${why}` },
  })
  if (asked && value !== undefined && !asked.has(value)) {
    return fault('validity', 'which no client submitted')
  }
  if (known) return fault(lasting, `but an earlier output was: ${known.text}`)
  const earlier = history.first.find((other) => other?.ran !== undefined && other.ran === ran)
  if (earlier) return fault('exactly once', `but an earlier output was: ${earlier.text}`)
  const length = Math.max(history.first.length, index + 1)
  const first = Array.from({ length }, (_, at) => (at === index ? entry : history.first[at]))
  return { ...history, first }
}

function finalOutputOf(output: Final): { readonly index: number; readonly entry: FinalOutput } {
  if (output.kind === 'decided') {
    const text = `decided ${valueText(output.value)}`
    const value = requestKey(output.value)
    return { index: 0, entry: { key: `decided ${value}`, text, value, ran: undefined } }
  }
  const { index, term, command, request, applied } = output
  const where = `at index ${index} in term ${term}`
  if (!request) {
    const text = `committed an internal entry ${where}`
    return { index, entry: { key: text, text, value: undefined, ran: undefined } }
  }
  const name = `request ${request.sequence} of client ${request.client}`
  const what = `${applied ? 'run' : 'skipped'} ${name}`
  const key = `${what}, ${toHex(command)}, ${where}`
  const text = `${what}, ${valueText(command)}, ${where}`
  const value = requestKey(command, request)
  return { index, entry: { key, text, value, ran: applied ? name : undefined } }
}
