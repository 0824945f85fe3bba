import { basename } from 'node:path'
import { secondsText } from '@quorate/primitives/quantity'
import { CompiledModel } from '@quorate/properties/specification/command-model'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { plainKey } from '@quorate/protocol-api/plain-data/plain-content'
import { linearizabilityEvidence } from '@quorate/reports/explanation/explained-operations'
import { withoutLateReplies } from '../harness/late-replies.ts'
import { wordedOperation } from '../history/operation-words.ts'
import { isOk, type Operation, operationsOf } from '../history/operations.ts'
import { propertyResult } from '../history/properties.ts'
import { type HistoryEvent, type Json, type JsonObject, parseJson } from '../index.ts'
import { guardOf, type UserWorkload, workloadOf } from '../job/user-workload.ts'
import { errorCodes, RequestFailed } from '../maelstrom/errors.ts'
import { briefText } from '../maelstrom/workloads/replies.ts'
import { canonicalText } from '../messages/json.ts'
import type { PropertyResult, SystemHosts, Workload } from '../messages/workload.ts'
import { withoutFullStop } from '../results/event-words.ts'
import type { SystemDefinition } from '../system/index.ts'
import { findsOrderByDeadlines } from './deadline-order.ts'

/** A step of a user's model is slow, and this many take a few seconds. */
const maxModelStates = 200_000

const linearizable = 'replies are linearizable'

/** The requests and the properties of a system. The host of a client turns each request into a call of its function. */
export function systemWorkload(
  file: string,
  system: SystemDefinition,
  hosts: SystemHosts,
): Workload {
  const { model, converges, readOnly = [], timeoutMs, properties = {} } = system
  // A system without a client has no requests, so nothing is ever drawn from this.
  const { requests = () => () => ({ type: 'none' }) } = system
  const own = workloadOf(file, { ...system, requests, properties } as UserWorkload)
  const quickProperties: Workload['check'] = (history, settings) => ({
    properties: [
      ...(converges ? [convergence(operationsOf(history))] : []),
      ...own.check(history, settings).properties,
    ],
  })
  return {
    ...own,
    name: basename(file).replace(/(\.system)?\.[^.]+$/, ''),
    system: hosts,
    readOnly: readOnly as readonly string[],
    ...(timeoutMs && { timeoutMicros: () => 1_000 * timeoutMs }),
    client: () =>
      function* ({ f, value }) {
        try {
          return (yield { type: f, request: value }).result ?? null
        } catch (error) {
          // The names of Maelstrom's error codes would only mislead.
          if (
            error instanceof RequestFailed &&
            error.text !== '' &&
            error.code !== errorCodes.timeout
          )
            error.message = error.text
          throw error
        }
      },
    keysOf: ({ f, value }) => {
      const key = guardOf(file)('model.partition', () =>
        model?.partition?.(requestOf({ f, value })),
      )
      return key === undefined ? [] : [plainValueWords(key)]
    },
    hasSettled: (history, settings) =>
      operationsOf(withoutLateReplies(history)).every(
        (one) => !one.invocation.isFinal || isOk(one),
      ) &&
      quickProperties(history, settings).properties.every(({ verdict }) => verdict !== 'violated'),
    check: (history, settings) => ({
      properties: [
        ...(model
          ? [linearizability(compiledModel(file, model, hosts), history, settings.concurrency)]
          : []),
        ...quickProperties(history, settings).properties,
      ],
    }),
    evidenceOf: (property, history, { concurrency }, clientOf) =>
      model && property === linearizable
        ? fewestOperations(compiledModel(file, model, hosts), history, concurrency, clientOf)
        : undefined,
  }
}

function requestOf({ f, value }: Pick<HistoryEvent, 'f' | 'value'>) {
  return { type: f, ...(value as JsonObject) }
}

function convergence(operations: readonly Operation[]): PropertyResult {
  const name = 'all clients converge'
  const firsts = new Map<string, Operation>()
  let compared = 0
  // Replies on one host come from the same replica, so they are no evidence of convergence.
  let acrossHosts = 0
  for (const operation of operations.filter((one) => one.invocation.isFinal && isOk(one))) {
    const { invocation, completion } = operation
    const request = canonicalText(requestOf(invocation))
    const first = firsts.get(request)
    if (!first) firsts.set(request, operation)
    else if (canonicalText(first.completion.value) === canonicalText(completion.value)) {
      compared += 1
      if (first.invocation.node !== invocation.node) acrossHosts += 1
    } else {
      const [one, other] = aroundDifference(first.completion.value, completion.value)
      const time = secondsText(completion.timeMicros, { decimals: 0 })
      const detail = `at ${time}, long after the faults, ${invocation.f} still gave ${one} on ${first.invocation.node} and ${other} on ${invocation.node}`
      return propertyResult(name, examined(compared + 1, 'comparison'), {
        detail,
        operations: [first, operation],
      })
    }
  }
  const undecided =
    compared === 0 ? 'fewer than two clients got a reply to a final request' : undefined
  return propertyResult(name, examined(acrossHosts, 'comparison'), undefined, undecided)
}

const contextLength = 30

/** The texts of two values, cut down to the place where they first differ. */
function aroundDifference(left: Json, right: Json): string[] {
  const texts = [canonicalText(left), canonicalText(right)] as const
  let at = 0
  while (texts[0][at] === texts[1][at]) at += 1
  const [start, end] = [Math.max(0, at - contextLength), at + contextLength]
  return texts.map(
    (text) => (start > 0 ? '…' : '') + text.slice(start, end) + (end < text.length ? '…' : ''),
  )
}

/**
 * Each unknown outcome doubles the orders to try, and a server that is down refuses hundreds of requests. Those almost
 * certainly had no effect, but a client may keep them in an outbox. So they are first left out, and only then tried.
 */
function linearizability(
  compiled: CompiledModel,
  history: readonly HistoryEvent[],
  clients: number,
): PropertyResult {
  const all = operationsOf(history).filter(({ completion }) => completion.type !== 'fail')
  const sent = all.filter(({ completion }) => !completion.isRefused)
  const ofSent = linearizabilityOf(compiled, sent, clients)
  if (ofSent.detail === undefined || sent.length === all.length) return ofSent
  const ofAll = linearizabilityOf(compiled, all, clients)
  if (ofAll.verdict !== 'inconclusive' || ofSent.verdict !== 'violated') return ofAll
  const suspicion = `if the ${all.length - sent.length} requests whose connections were refused had no effect, this is a violation: ${withoutFullStop(ofSent.detail)}`
  const advice =
    'Unless your client sends such requests later, throw DefiniteFailure for ECONNREFUSED'
  return { ...ofAll, detail: `${suspicion}. The check gave up without that assumption. ${advice}` }
}

function timedOperation(compiled: CompiledModel, operation: Operation, clients: number) {
  return {
    client: operation.invocation.process % clients,
    call: operation.invocation.index,
    return: isOk(operation) ? operation.completion.index : undefined,
    command: compiled.commandKey(requestOf(operation.invocation)),
    result: isOk(operation) ? canonicalText(operation.completion.value) : undefined,
  }
}

function fewestOperations(
  compiled: CompiledModel,
  history: readonly HistoryEvent[],
  clients: number,
  clientOf: (invocation: HistoryEvent) => string,
) {
  const all = operationsOf(history).map((source) => ({
    ...timedOperation(compiled, source, clients),
    source,
  }))
  const hasFailed = ({ source }: (typeof all)[number]) => source.completion.type === 'fail'
  return linearizabilityEvidence({
    operations: all.filter((one) => !hasFailed(one)),
    refused: all.filter(hasFailed),
    model: compiled.sequential,
    wordsOf: (one) =>
      wordedOperation(one.source, clientOf(one.source.invocation), compiled.wordsOf(one)),
    expectedResult: (violation) => compiled.expectedResult(violation),
    expectedText: (violation) => compiled.expectedText(violation),
  })
}

function linearizabilityOf(
  compiled: CompiledModel,
  operations: readonly Operation[],
  clients: number,
): PropertyResult {
  const name = linearizable
  const timed = operations.map((operation) => timedOperation(compiled, operation, clients))
  const found = compiled.verdictOn(timed, { maxStates: maxModelStates })
  const replies = examined(operations.filter(isOk).length, 'reply', 'replies')
  if (found.verdict === 'linearizable') return propertyResult(name, replies)
  if (found.verdict === 'inconclusive') {
    if (findsOrderByDeadlines(timed, compiled.sequential)) return propertyResult(name, replies)
    const advice =
      'give the model a partition and use more keys, name the readOnly requests, throw DefiniteFailure if a request had no effect, or lower --rate'
    return propertyResult(name, replies, undefined, `${found.reason}: ${advice}`)
  }
  const { unplaced, longestOrder } = found
  const before = longestOrder.filter(({ call }) => call !== unplaced.call).slice(-2)
  const calls = new Set([...before, unplaced].map(({ call }) => call))
  const evidence = operations.filter(({ invocation }) => calls.has(invocation.index))
  return propertyResult(name, replies, {
    detail: compiled.violationText(found),
    operations: evidence,
  })
}

function compiledModel(
  file: string,
  model: NonNullable<SystemDefinition['model']>,
  { clients }: SystemHosts,
): CompiledModel {
  const guarded = guardOf(file)
  const step: typeof model.step = (state, request, client) =>
    guarded('model.step', () => {
      const next = model.step(state, request, client)
      if (next === undefined || (Array.isArray(next) && next.length === 2)) return next
      throw new Error('it must return [state, reply], or undefined if the request has to wait')
    })
  const partition: typeof model.partition =
    model.partition &&
    ((request) => guarded('model.partition', () => plainKey(model.partition?.(request))))
  const codec = {
    commandKey: (request: unknown) => canonicalText(request as Json),
    commandWords(request: unknown) {
      const { type, ...fields } = request as JsonObject
      return plainValueWords({ kind: type, ...fields })
    },
    clientWords: (client: number) => clients[client % clients.length] as string,
    // A reply reaches the harness as JSON.
    resultKey: (reply: unknown) => canonicalText(parseJson(JSON.stringify(reply ?? null))),
    resultWords: (key: string) => briefText(parseJson(key)),
  }
  return guarded(
    'model.initial',
    () =>
      new CompiledModel({ initial: model.initial, step, ...(partition && { partition }) }, codec),
  )
}
