import { valueText } from '../../checkers/value-text.ts'
import { toHex } from '../../model/hex.ts'
import type { NodeId, RequestId } from '../../model/identity.ts'
import type { Output } from '../../model/output.ts'
import { mix, mixText } from '../../model/schema/index.ts'
import type { HistoryVariable } from './history.ts'

/** The first final output at each index. A decision has index 0, and a log entry has its log index. */
interface Said {
  readonly first: readonly (Words | undefined)[]
  /** The first violation among the outputs. */
  readonly fault: Fault | undefined
}

/** The output at one index. */
interface Words {
  /** Equal for equivalent outputs. */
  readonly key: string
  /** The same for display, with long values truncated. */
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
export interface Watched {
  readonly shape: 'decision' | 'log'
  /** Byzantine nodes, whose outputs are ignored. */
  readonly liars: ReadonlySet<NodeId>
  /** The keys of what clients submitted (see `requestKey`). Undefined if other values may become final too. */
  readonly asked: Pick<ReadonlySet<string>, 'has'> | undefined
}

/**
 * A key for a proposed value or a request. A request's key includes its client, because no one else may have
 * made it.
 */
export function askedFor(value: Uint8Array, request?: RequestId): string {
  const digits = toHex(value)
  return request ? `${digits} of ${request.client}, ${request.sequence}` : digits
}

/**
 * A history variable of everything that nodes have ever decided or committed, including nodes that have since
 * crashed. It checks that no two outputs differ at one index, that every value was submitted by a client, and
 * that no request runs twice. It does not record which node was first, so that fewer states differ.
 */
export function finalOutputsHistory(watched: Watched): HistoryVariable<Said> {
  const { shape, liars, asked } = watched
  const lasting = shape === 'decision' ? 'decisions last' : 'committed entries last'
  const properties = [
    lasting,
    ...(asked ? ['validity'] : []),
    ...(shape === 'log' ? ['exactly once'] : []),
  ]
  return {
    initial: { first: [], fault: undefined },
    observes: ({ node, outputs }) => !liars.has(node) && outputs.some(isFinal),
    after: (said, { node, outputs }) =>
      outputs.filter(isFinal).reduce((so, output) => {
        const { place, words } = wordsOf(output)
        return noted(so, asked, lasting, node, place, words)
      }, said),
    identity: {
      hash: ({ first, fault }) =>
        first.reduce((hash, words) => mixText(hash, words?.key ?? ''), mix(0, fault ? 1 : 0)),
      equal: (left, right) =>
        left.fault?.property === right.fault?.property &&
        left.first.length === right.first.length &&
        left.first.every((words, place) => words?.key === right.first[place]?.key),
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

function noted(
  said: Said,
  asked: Watched['asked'],
  lasting: string,
  node: NodeId,
  place: number,
  words: Words,
): Said {
  if (said.fault) return said
  const { text, value, ran } = words
  const known = said.first[place]
  if (known?.key === words.key) return said
  const fault = (property: string, why: string): Said => ({
    ...said,
    fault: { property, node, message: `node ${node} has ${text}, ${why}` },
  })
  if (asked && value !== undefined && !asked.has(value)) {
    return fault('validity', 'for which no client has asked')
  }
  if (known) return fault(lasting, `but an earlier output was: ${known.text}`)
  const earlier = said.first.find((other) => other?.ran !== undefined && other.ran === ran)
  if (earlier) return fault('exactly once', `but an earlier output was: ${earlier.text}`)
  const length = Math.max(said.first.length, place + 1)
  const first = Array.from({ length }, (_, at) => (at === place ? words : said.first[at]))
  return { ...said, first }
}

function wordsOf(output: Final): { readonly place: number; readonly words: Words } {
  if (output.kind === 'decided') {
    const text = `decided ${valueText(output.value)}`
    const value = askedFor(output.value)
    return { place: 0, words: { key: `decided ${value}`, text, value, ran: undefined } }
  }
  const { index, term, command, request, applied } = output
  const where = `at index ${index} in term ${term}`
  if (!request) {
    const text = `committed an entry of its own ${where}`
    return { place: index, words: { key: text, text, value: undefined, ran: undefined } }
  }
  const name = `request ${request.sequence} of client ${request.client}`
  const what = `${applied ? 'run' : 'passed over'} ${name}`
  const key = `${what}, ${toHex(command)}, ${where}`
  const text = `${what}, ${valueText(command)}, ${where}`
  const value = askedFor(command, request)
  return { place: index, words: { key, text, value, ran: applied ? name : undefined } }
}
