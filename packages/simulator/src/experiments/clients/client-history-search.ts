import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import type { ExactlyOnce } from '@quorate/properties/exactly-once'
import type { History, Operation } from '@quorate/properties/history'
import {
  type KeyValueAction,
  type KeyValueOutcome,
  keyValueModel,
} from '@quorate/properties/linearizability/key-value-model'
import {
  type LinearizabilityVerdict,
  linearizabilityCheck,
} from '@quorate/properties/linearizability/linearizability'
import { unexplainedByLog } from '@quorate/properties/linearizability/log-order'
import { stepsPerSlice } from '@quorate/properties/linearizability/search'
import { answerText, commandText } from '@quorate/properties/operation-text'
import type { NodeId } from '@quorate/protocol-api'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { KeyValueWorkload } from '../../simulation/workload/key-value.ts'
import type { PropertyReport } from '../report.ts'
import { linearizability, undecided } from './linearizability-report.ts'

/** The limits of the search: states and memory per key, and steps for all keys together. */
export interface SearchLimits {
  readonly maxStates: number
  readonly maxBytes: number
  readonly maxSteps: number
}

/**
 * Looks for a linearization of the client history: first in log order, then by a search over the keys that
 * this order does not explain. Yields descriptions of its progress.
 */
export function* searchHistory(
  clients: ClientObservations,
  log: ExactlyOnce | undefined,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  const byNumber = clients.history.byNumber()
  const history = byNumber.filter((operation) => operation !== undefined)
  const ordering = unexplainedByLog(history, inLogOrder(clients, log, byNumber), keyValueModel)
  let left: History<KeyValueAction, KeyValueOutcome> | undefined
  while (left === undefined) {
    const { done, value } = ordering.next()
    if (done) left = value
    else yield `${formatInteger(value.partsDone)} of ${pluralize(value.parts, 'key')} checked`
  }
  if (left.length === 0) return { ...linearizability, held: true }
  return yield* search(clients, left, limits)
}

type KeyValueOperation = Operation<KeyValueAction, KeyValueOutcome>

/** The writes that the state machine applied, in log order. */
function inLogOrder(
  { writes }: ClientObservations,
  log: ExactlyOnce | undefined,
  byNumber: readonly (KeyValueOperation | undefined)[],
): History<KeyValueAction, KeyValueOutcome> {
  const byIndex: (KeyValueOperation | undefined)[] = []
  for (const [session, numbers] of writes ?? []) {
    for (let position = 0; position < numbers.length; position++) {
      const index = log?.indexOf(session, position + 1)
      if (index !== undefined) byIndex[index] = byNumber[numbers[position] as number]
    }
  }
  return byIndex.filter((operation) => operation !== undefined)
}

function* search(
  clients: ClientObservations,
  history: History<KeyValueAction, KeyValueOutcome>,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  const check = linearizabilityCheck(history, keyValueModel, limits)
  for (let steps = 0; ; steps += stepsPerSlice) {
    const { done, value } = check.next()
    if (done) return reportOf(value, clients)
    const { part, isViolated } = value
    if (steps >= limits.maxSteps) {
      const within = `within the ${formatInteger(limits.maxSteps)} steps allowed`
      if (!isViolated) return undecided(`${part}: no linearization was found ${within}`)
      const message = `${part}: the history is not linearizable, but the first wrong reply was not found ${within}`
      return { ...linearizability, held: false, witness: { message, nodes: [], events: [] } }
    }
    const what = isViolated ? 'looking for the first wrong reply' : 'looking for a linearization'
    yield `${part}: ${what}, ${formatInteger(value.states)} states`
  }
}

function reportOf(
  result: LinearizabilityVerdict<KeyValueAction, KeyValueOutcome>,
  clients: ClientObservations,
): PropertyReport {
  switch (result.verdict) {
    case 'linearizable':
      return { ...linearizability, held: true }
    case 'inconclusive':
      return undecided(result.reason)
    case 'violated': {
      const { part, unplaced, longestOrder } = result
      const earlier = contradictedBy(unplaced, longestOrder)
      const answerTo = ({ client, call }: KeyValueOperation) => clients.answers.to(client, call)
      const textOf = (one: KeyValueOperation) => operationText(one, answerTo(one)?.node)
      const count = pluralize(longestOrder.length + 1, 'operation')
      const before = earlier ? `; before that, ${textOf(earlier)}` : ''
      const message = `${part}: ${textOf(unplaced)}, which no order of the ${count} allows${before}`
      const answers = [earlier, unplaced].flatMap((one) => (one && answerTo(one)) ?? [])
      const from = answerTo(unplaced)
      const nodes = from ? [from.node] : []
      const events = answers.map(({ event }) => event)
      return { ...linearizability, held: false, witness: { message, nodes, events } }
    }
  }
}

/**
 * The operation that a wrong reply contradicts. It is the last write that had returned before the call, or a read
 * that had returned with the value of a later write. Undefined if nothing had returned.
 * @param order a linearization of the other operations
 */
function contradictedBy(
  { call }: KeyValueOperation,
  order: readonly KeyValueOperation[],
): KeyValueOperation | undefined {
  const hasReturned = (one: KeyValueOperation) => (one.return ?? call) < call
  const before = order.slice(0, order.findLastIndex(hasReturned) + 1)
  const write = before.findLast(
    ({ command, result }) =>
      command.kind !== 'get' && (result?.kind !== 'compareAndSwap' || result.swapped),
  )
  return write && hasReturned(write) ? write : before.at(-1)
}

function operationText(
  { client, call, command, result }: KeyValueOperation,
  node: NodeId | undefined,
): string {
  const got = node === undefined ? 'got' : `node ${node} answered`
  return `client ${client} asked at ${formatDuration(call)} to ${commandText(command)} and ${got} ${answerText(result)}`
}

/** The history that the clients of a run observed. `points` and `writes` may make the search unnecessary. */
export type ClientObservations = Pick<KeyValueWorkload, 'history' | 'answers'> &
  Partial<Pick<KeyValueWorkload, 'points' | 'writes'>>
