import type { Random } from '@quorate/primitives/random'
import type { Operation as TimedOperation } from '@quorate/properties/history'
import { judgeHistory } from '@quorate/properties/linearizability/history-verdict'
import { checkLinearizability } from '@quorate/properties/linearizability/linearizability'
import type { PossibleStates } from '@quorate/properties/linearizability/possible-states'
import {
  type RegisterCommand,
  type RegisterResult,
  registerModel,
} from '@quorate/properties/linearizability/register-model'
import type { ShortestViolation } from '@quorate/properties/linearizability/shortest-violation'
import { maxOf } from '@quorate/protocol-api'
import { linearizabilityEvidence } from '@quorate/reports/explanation/explained-operations'
import { type OperationWords, wordedOperation } from '../../history/operation-words.ts'
import { type Operation, operationsOf } from '../../history/operations.ts'
import { propertyResult, type Violation } from '../../history/properties.ts'
import { canonicalText, type Json, type JsonObject } from '../../messages/json.ts'
import type {
  HistoryEvent,
  Invocation,
  Workload,
  WorkloadSettings,
} from '../../messages/workload.ts'
import { errorCodes, RequestFailed } from '../errors.ts'
import { anyValue, briefText, call } from './replies.ts'

/** As in Jepsen: `[key, value]`, and `[key, [from, to]]` for a compare-and-set. */
type Keyed = readonly [key: number, value: Json]

const linearizability = 'linearizability'

export const linKv: Workload = {
  name: 'lin-kv',
  summary: 'serve a linearizable key-value store',
  clientsPerNode: 2,
  readOnly: ['read'],
  timeoutMicros: ({ latencyMs }) => 1_000 * Math.max(1_000, 10 * latencyMs),
  generator,
  client: () => perform,
  keysOf: ({ value }) => [(value as Keyed)[0]],
  probes(history) {
    let key = maxOf(keysIn(history), -1)
    return () => ({ f: 'write', value: [++key, 0] })
  },
  readBack: (history) => keysIn(history).map((key) => ({ f: 'read', value: [key, null] })),
  check(history) {
    const operations = operationsOf(history)
    const timed = operations.filter(mayHaveEffect).map(registerOperation)
    const result = checkLinearizability(timed, registerModel)
    const { examined } = judgeHistory(timed, result)
    const violation = result.verdict === 'violated' ? explain(result, operations) : undefined
    const reason = result.verdict === 'inconclusive' ? result.reason : undefined
    return {
      properties: [propertyResult(linearizability, examined, violation, reason)],
    }
  },
  evidenceOf(property, history, _settings, clientOf) {
    if (property !== linearizability) return undefined
    const all = operationsOf(history).map((source) => ({ ...registerOperation(source), source }))
    return linearizabilityEvidence({
      operations: all.filter(({ source }) => mayHaveEffect(source)),
      refused: all.filter(({ source }) => !mayHaveEffect(source)),
      model: registerModel,
      wordsOf({ source }) {
        const { invocation, completion } = source
        // An error that says something about the key is a result.
        const type = claimOf(completion) ? 'ok' : completion.type
        const operation = { invocation, completion: { ...completion, type } }
        return wordedOperation(operation, clientOf(invocation), wordsOf(completion))
      },
    })
  },
}

/** A failed operation still counts if its error says what the key holds. */
function mayHaveEffect({ completion }: Operation): boolean {
  return completion.type !== 'fail' || claimOf(completion) !== undefined
}

function wordsOf(completion: HistoryEvent): OperationWords {
  const { f } = completion
  const [key, value] = completion.value as Keyed
  const claim = claimOf(completion)
  const result = claim && { missing: 'absent', different: 'not swapped' }[claim]
  if (f === 'read')
    return { request: `read key ${key}`, result: value === null ? 'absent' : briefText(value) }
  if (f === 'write')
    return { request: `write key ${key} = ${briefText(value)}`, result: result ?? 'done' }
  const [from, to] = value as readonly number[]
  return { request: `cas key ${key} from ${from} to ${to}`, result: result ?? 'swapped' }
}

function keysIn(history: readonly HistoryEvent[]): number[] {
  return [...new Set(history.map(({ value }) => (value as Keyed)[0]))]
}

/** What an error says about the key's value. */
function claimOf({ f, code }: HistoryEvent): 'missing' | 'different' | undefined {
  if (code === errorCodes['key-does-not-exist']) return 'missing'
  return f === 'cas' && code === errorCodes['precondition-failed'] ? 'different' : undefined
}

/** The search is exponential in a key's operations with unknown outcomes, so keys are retired early. */
const operationsPerKey = 100
const valueCount = 5

/**
 * Clients work on a key in groups of two per node. One of the two only reads, so that reads go on while writes
 * are waiting for a timeout.
 */
function generator({ nodeIds, concurrency }: WorkloadSettings, random: Random) {
  const groupSize = 2 * nodeIds.length
  const keys = new Map<number, { key: number; remaining: number; latest: number }>()
  let nextKey = 0
  return (client: number): Invocation => {
    const group = Math.floor(client / groupSize)
    let current = keys.get(group)
    if (!current?.remaining) current = { key: nextKey++, remaining: operationsPerKey, latest: -1 }
    keys.set(group, current)
    current.remaining--
    const { key, latest } = current
    const isGroupFull = (group + 1) * groupSize <= concurrency
    const isRead = isGroupFull ? client % groupSize < nodeIds.length : random.bernoulli(0.5)
    if (isRead) return { f: 'read', value: [key, null] }
    const value = random.below(valueCount)
    if (latest < 0 || random.bernoulli(1 / 3)) {
      current.latest = value
      return { f: 'write', value: [key, value] }
    }
    // With `from` always random, a short test of a correct node might have no cas that succeeds.
    const from = random.bernoulli(0.5) ? latest : random.below(valueCount)
    if (from === latest) current.latest = value
    return { f: 'cas', value: [key, [from, value]] }
  }
}

function* perform(invocation: Invocation): Generator<JsonObject, Json, JsonObject> {
  const [key, value] = invocation.value as Keyed
  if (invocation.f === 'read') return [key, yield* read(key)]
  if (invocation.f === 'write') yield* call({ type: 'write', key, value }, {})
  else {
    const [from, to] = value as readonly Json[]
    yield* call({ type: 'cas', key, from, to }, {})
  }
  return invocation.value
}

/** To say that a key does not exist is a claim about its value, and is checked like any other read. */
function* read(key: number): Generator<JsonObject, Json, JsonObject> {
  try {
    return (yield* call({ type: 'read', key }, { value: anyValue })).value
  } catch (error) {
    if (error instanceof RequestFailed && error.code === errorCodes['key-does-not-exist'])
      return null
    throw error
  }
}

function registerOperation(operation: Operation): TimedOperation<RegisterCommand, RegisterResult> {
  const { invocation, completion } = operation
  const [command, result] = commandAndResult(completion)
  const isKnown = completion.type !== 'info'
  return {
    client: invocation.process,
    call: invocation.index,
    return: isKnown ? completion.index : undefined,
    command,
    result: isKnown ? result : undefined,
  }
}

function commandAndResult(event: HistoryEvent): [RegisterCommand, RegisterResult] {
  const [number, value] = event.value as Keyed
  const key = String(number)
  const textOf = (json: Json = null) => (json === null ? undefined : canonicalText(json))
  if (event.f === 'read' || claimOf(event) === 'missing')
    return [
      { kind: 'read', key },
      { kind: 'read', value: event.f === 'read' ? textOf(value) : undefined },
    ]
  if (event.f === 'write') return [{ kind: 'write', key, value: textOf(value) }, { kind: 'write' }]
  const [from, to] = value as readonly Json[]
  return [
    { kind: 'compareAndSwap', key, expected: textOf(from), value: textOf(to) },
    { kind: 'compareAndSwap', swapped: event.type !== 'fail' },
  ]
}

function explain(
  { unplaced, longestOrder, possible }: ShortestViolation<RegisterCommand, RegisterResult>,
  operations: readonly Operation[],
): Violation {
  const byCall = new Map(operations.map((one) => [one.invocation.index, one]))
  const operation = byCall.get(unplaced.call) as Operation
  const claim = claimText(operation)
  const refused = refusedSource(operation, operations)
  if (refused) {
    const { node, error } = refused.completion
    const detail = `${claim}, but ${node} refused to write that value with ${error}, which means that the write had no effect`
    return { detail, operations: [refused, operation] }
  }
  const earlier = longestOrder.filter((one) => one.call !== unplaced.call)
  const lastWrite = earlier.findLast(
    ({ command, call }) => command.kind !== 'read' && byCall.get(call)?.completion.type !== 'fail',
  )
  // A write with an unknown outcome took effect only if a later read says so.
  const evidence = lastWrite?.return === undefined ? [lastWrite, earlier.at(-1)] : [lastWrite]
  return {
    detail: `${claim}, but ${reasonText(possible)}`,
    operations: [...evidence.flatMap((one) => (one && byCall.get(one.call)) ?? []), operation],
  }
}

function claimText({ completion }: Operation): string {
  const { node, f } = completion
  const [key, value] = completion.value as Keyed
  const claim = claimOf(completion)
  if (claim === 'different')
    return `${node} said that key ${key} does not hold ${(value as number[])[0]}`
  if (claim === 'missing' || value === null) return `${node} said that key ${key} does not exist`
  if (f === 'cas') return `${node} changed key ${key} from ${(value as number[]).join(' to ')}`
  return `${node} ${f === 'read' ? 'read' : 'wrote'} ${briefText(value)} at key ${key}`
}

function reasonText(possible: PossibleStates | undefined): string {
  if (!possible || possible.states.length === 0 || possible.deadEnds.length > 0)
    return 'no order of the operations on that key allows this'
  const values = [...possible.states].sort().join(' or ')
  return `at that time the key ${values === 'nothing' ? 'did not exist' : `could only hold ${values}`}`
}

/** If a read returned a value that only failed writes had tried to store, the last of those. */
function refusedSource(read: Operation, operations: readonly Operation[]): Operation | undefined {
  if (read.completion.f !== 'read') return undefined
  const [key, value] = read.completion.value as Keyed
  const writes = operations.filter(({ invocation }) => {
    const [writtenKey, argument] = invocation.value as Keyed
    const written = invocation.f === 'cas' ? (argument as number[])[1] : argument
    const isEarlier = invocation.index < read.completion.index
    return invocation.f !== 'read' && isEarlier && writtenKey === key && written === value
  })
  return writes.every(({ completion }) => completion.type === 'fail') ? writes.at(-1) : undefined
}
