import { pluralize } from '@quorate/primitives/quantity'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { isOk, type Operation, operationsOf } from '../../history/operations.ts'
import { missingFinalRead, propertyResult, type Violation } from '../../history/properties.ts'
import type { Json } from '../../messages/json.ts'
import type { HistoryEvent, WorkloadResult } from '../../messages/workload.ts'
import { briefText } from './replies.ts'

/** What a workload calls its elements, and the past participle for adding one. */
interface SetWords {
  readonly element: string
  readonly added: string
}

interface Element {
  readonly add: Operation
  /** The first operation to complete that shows that the element exists: its add, or a read. */
  known: Operation | undefined
  /** The last read to begin that lacks it. */
  lastAbsent: Operation | undefined
  /** The read that it was most recently found in, which saves building a set for each read. */
  foundIn: Operation | undefined
}

type Elements = ReadonlyMap<Json, Element>

/**
 * Checks a grow-only set. Stable latencies are those of Jepsen's `set-full`. That checker calls an element lost
 * only if the very last read lacks it, whereas here the final read of every node counts.
 */
export function checkSet(history: readonly HistoryEvent[], words: SetWords): WorkloadResult {
  const operations = operationsOf(history)
  const reads = operations.filter((one) => one.invocation.f === 'read' && isOk(one))
  const elements = new Map<Json, Element>()
  for (const add of operations.filter(({ invocation }) => invocation.f !== 'read')) {
    const known = isOk(add) ? add : undefined
    elements.set(add.invocation.value, { add, known, lastAbsent: undefined, foundIn: undefined })
  }
  const { unexpected, losses } = scanReads(reads, elements, words)
  const latenciesMs = [...elements.values()]
    .filter((element) => isStable(element, reads.at(-1)))
    .map(stableLatencyMs)
  const whyInconclusive =
    missingFinalRead(operations) ??
    (latenciesMs.length === 0 ? `no ${words.element} was ever read` : undefined)
  const known = examined([...elements.values()].filter((one) => one.known).length, words.element)
  const filled = reads.filter(({ completion }) => (completion.value as readonly Json[]).length > 0)
  return {
    properties: [
      propertyResult(
        `no ${words.element} is lost`,
        known,
        firstLoss(losses, words),
        whyInconclusive,
      ),
      propertyResult(
        `reads return only ${words.element}s that were ${words.added}`,
        examined(filled.length, 'non-empty read'),
        unexpected,
      ),
    ],
    ...(latenciesMs.length > 0 && { stableLatenciesMs: quantilesOf(latenciesMs) }),
    details: {
      attempted: elements.size,
      stable: latenciesMs.length,
      stale: latenciesMs.filter((latencyMs) => latencyMs > 0).length,
      lost: losses.size,
    },
  }
}

/**
 * Goes through the reads from the last to the first, and fills in `known` and `lastAbsent`. An element leaves
 * `everPresent` at its last absence, so the time is linear in the size of the reads.
 */
function scanReads(reads: readonly Operation[], elements: Elements, words: SetWords) {
  /** For each lost element, the first final read that lacks it. */
  const losses = new Map<Element, Operation>()
  let unexpected: Violation | undefined
  let everPresent = [...elements.values()]
  for (const read of [...reads].reverse()) {
    unexpected = markElements(read, elements, words) ?? unexpected
    everPresent = everPresent.filter((element) => {
      if (element.foundIn !== read) element.lastAbsent = read
      return element.foundIn === read
    })
  }
  for (const read of reads.filter(({ invocation }) => invocation.isFinal)) {
    const present = new Set(read.completion.value as readonly Json[])
    for (const [value, element] of elements) {
      const wasKnown = element.known && element.known.completion.index < read.invocation.index
      if (wasKnown && !present.has(value) && !losses.has(element)) losses.set(element, read)
    }
  }
  return { unexpected, losses }
}

/** Notes that the read found its elements, and returns the first one that it should not have. */
function markElements(read: Operation, elements: Elements, words: SetWords): Violation | undefined {
  const { index, value: values } = read.completion
  let unexpected: Violation | undefined
  for (const value of values as readonly Json[]) {
    const element = elements.get(value)
    const add = element?.add
    if (!add || add.invocation.index > index || add.completion.type === 'fail') {
      unexpected ??= unexpectedValue(read, value, add, words)
      continue
    }
    element.foundIn = read
    if (!element.known || index < element.known.completion.index) element.known = read
  }
  return unexpected
}

function unexpectedValue(
  read: Operation,
  value: Json,
  add: Operation | undefined,
  { added }: SetWords,
): Violation {
  const start = `a read of ${read.completion.node} returned ${briefText(value)}`
  if (!add || add.invocation.index > read.completion.index) {
    const hint = typeof value === 'number' ? '' : ' (clients send only numbers)'
    return { detail: `${start}, which no client had ${added}${hint}`, operations: [read] }
  }
  const { node, error } = add.completion
  const detail = `${start}, although ${node} refused it with ${error}, which means that the request had no effect`
  return { detail, operations: [add, read] }
}

function firstLoss(
  losses: ReadonlyMap<Element, Operation>,
  words: SetWords,
): Violation | undefined {
  const [first] = losses
  if (!first) return undefined
  const [{ add, known = add }, read] = first
  const element = `${words.element} ${briefText(add.invocation.value)}`
  const verb = known === add ? 'acknowledged' : 'returned'
  const total = losses.size > 1 ? ` (${pluralize(losses.size, words.element)} are lost in all)` : ''
  return {
    detail: `${known.completion.node} ${verb} ${element}, but the final read of ${read.completion.node} lacks it${total}`,
    operations: [add, known, read],
  }
}

function isStable({ foundIn, lastAbsent }: Element, lastRead: Operation | undefined): boolean {
  return foundIn !== undefined && lastAbsent !== lastRead
}

function stableLatencyMs({ known, lastAbsent }: Element): number {
  if (!known || !lastAbsent) return 0
  const micros = lastAbsent.invocation.timeMicros - known.completion.timeMicros
  return Math.max(0, Math.floor(micros / 1_000))
}

function quantilesOf(values: readonly number[]): Record<string, number> {
  const sorted = Float64Array.from(values).sort()
  const at = (quantile: number) => Math.min(sorted.length - 1, Math.floor(sorted.length * quantile))
  return Object.fromEntries(
    [0, 0.5, 0.95, 0.99, 1].map((quantile) => [quantile, sorted[at(quantile)] as number]),
  )
}
