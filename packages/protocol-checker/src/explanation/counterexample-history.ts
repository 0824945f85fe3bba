import type { ObservedStep } from '@quorate/model-checker/counterexample/observed-steps'
import { requestsOf } from '@quorate/model-checker/setup/world-requests'
import { Commands } from '@quorate/model-checker/world/command-list'
import { sameRequest } from '@quorate/model-checker/world/linearizability'
import { equalBytes } from '@quorate/primitives/equal-bytes'
import { toHex } from '@quorate/primitives/hex'
import type { Operation } from '@quorate/properties/history'
import { sequentialModel } from '@quorate/properties/linearizability/sequential-model'
import { meaningOf } from '@quorate/properties/request-meaning'
import { compiledModelOf } from '@quorate/properties/specification/command-model'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { hexText } from '@quorate/properties/value-text'
import type { CheckWorld, Protocol, RequestId } from '@quorate/protocol-api'
import { DecodeError, decode } from '@quorate/protocol-api/contract/schema'
import {
  linearizabilityEvidence,
  type OperationEvidence,
  type WordedOperation,
} from '@quorate/reports/explanation/explained-operations'

type Steps = readonly Pick<ObservedStep, 'invoked' | 'replies'>[]

/** A request along a path. Its call and its return are indexes of steps. */
interface PathRequest {
  readonly request: RequestId
  readonly command: unknown
  readonly call: number
  attempts: number
  refusals: number
  return?: number
  result?: Uint8Array
  reason?: string
}

type PathOperation = Operation<string, string> & { readonly sent: PathRequest }

/** The fewest operations of a counterexample that are not linearizable. */
export function counterexampleHistory(
  protocol: Protocol,
  world: CheckWorld,
  steps: Steps,
): OperationEvidence<PathOperation> | undefined {
  // A retry may get another result than the first attempt, and the client sees that one if the first reply is lost.
  return (
    evidenceIn(protocol, world, requestsAlong(steps)) ??
    evidenceIn(protocol, world, requestsAlong(steps, 'last'))
  )
}

function evidenceIn(
  protocol: Protocol,
  world: CheckWorld,
  requests: readonly PathRequest[],
): OperationEvidence<PathOperation> | undefined {
  const listed = requestsOf(protocol, world)
  const kindOf = ({ request }: PathRequest) =>
    listed.find((one) => sameRequest(one.request, request))
  if (listed.some(({ kind }) => kind === 'write' || kind === 'read'))
    return ofCommandList(requests, (sent) => kindOf(sent) ?? meaningOf(protocol, sent.command))
  if (!protocol.model) return undefined
  const model = compiledModelOf(protocol)
  return linearizabilityEvidence({
    ...operationsOf(requests, ({ command, result }) => [
      model.commandKey(command),
      result && toHex(result),
    ]),
    model: model.sequential,
    wordsOf: (operation) => worded(operation, model.wordsOf(operation)),
    expectedResult: (violation) => model.expectedResult(violation),
    expectedText: (violation) => model.expectedText(violation),
  })
}

/** Says which clients have no result at the end of a path. */
export function waitingClients(steps: Steps): string[] {
  const latest = new Map(requestsAlong(steps).map((sent) => [sent.request.client, sent]))
  return [...latest]
    .filter(([, { result }]) => !result)
    .map(([client, { command, reason }]) => {
      const refusal = reason === undefined ? '' : `, which was refused: ${reason}`
      return `client ${client} waits for the result of ${plainValueWords(command)}${refusal}`
    })
}

/** @param taken which of a request's results its client gets */
function requestsAlong(steps: Steps, taken: 'first' | 'last' = 'first'): PathRequest[] {
  const requests: PathRequest[] = []
  const known = (id: RequestId) => requests.find(({ request }) => sameRequest(request, id))
  for (const [index, { invoked, replies }] of steps.entries()) {
    const retried = invoked && known(invoked.request)
    if (retried) retried.attempts += 1
    else if (invoked) requests.push({ ...invoked, call: index, attempts: 1, refusals: 0 })
    for (const { request, outcome } of replies) {
      const sent = known(request)
      if (!sent || (sent.result && (taken === 'first' || outcome.kind !== 'done'))) continue
      sent.return = index
      if (outcome.kind === 'done') sent.result = outcome.result
      else [sent.refusals, sent.reason] = [sent.refusals + 1, outcome.reason]
    }
  }
  return requests
}

const isRefused = ({ result, refusals, attempts }: PathRequest) => !result && refusals >= attempts

function operationsOf(
  requests: readonly PathRequest[],
  keysOf: (sent: PathRequest) => [command: string, result: string | undefined],
) {
  const all = requests.map((sent): PathOperation => {
    const [command, result] = keysOf(sent)
    const end = result === undefined ? undefined : sent.return
    return { client: sent.request.client, call: sent.call, return: end, command, result, sent }
  })
  return {
    operations: all.filter(({ sent }) => !isRefused(sent)),
    refused: all.filter(({ sent }) => isRefused(sent)),
  }
}

function worded(
  { sent, client, call }: PathOperation,
  { request, result }: { readonly request: string; readonly result: string | undefined },
): WordedOperation {
  const called = { client: `client ${client}`, request, call }
  const end = sent.return as number
  if (isRefused(sent))
    return { ...called, outcome: 'failed', result: `${sent.reason}`, return: end }
  return result === undefined
    ? { ...called, outcome: 'unknown' }
    : { ...called, outcome: 'ok', result, return: end }
}

/** In a world with standard requests, a write appends its value to a list, and a read returns that list. */
function ofCommandList(
  requests: readonly PathRequest[],
  meaning: (sent: PathRequest) => { readonly kind: string; readonly body: Uint8Array },
): OperationEvidence<PathOperation> | undefined {
  const standard = requests.filter((sent) => ['write', 'read'].includes(meaning(sent).kind))
  const valueWords = (bytes: Uint8Array) => hexText(toHex(bytes))
  const model = sequentialModel<readonly string[], string, string>({
    initial: [],
    step(values, command, result, impossible) {
      if (command !== 'read')
        return (result ?? 'done') === 'done'
          ? [...values, command.slice('write '.length)]
          : impossible
      return result === undefined || result === `[${values.join(', ')}]` ? values : impossible
    },
  })
  const listOf = (result: Uint8Array) => {
    try {
      return `[${decode(Commands, result).map(valueWords).join(', ')}]`
    } catch (error) {
      if (error instanceof DecodeError) return valueWords(result)
      throw error
    }
  }
  // A write returns its own value. A session may answer a late retry with the result of the client's next write.
  const writeResult = ({ request }: PathRequest, result: Uint8Array) =>
    standard.some(
      (one) =>
        one.request.client === request.client &&
        one.request.sequence >= request.sequence &&
        equalBytes(meaning(one).body, result),
    )
      ? 'done'
      : valueWords(result)
  return linearizabilityEvidence({
    ...operationsOf(standard, (sent) => {
      const { kind, body } = meaning(sent)
      if (kind === 'write')
        return [`write ${valueWords(body)}`, sent.result && writeResult(sent, sent.result)]
      return ['read', sent.result && listOf(sent.result)]
    }),
    model,
    wordsOf: (one) => worded(one, { request: one.command, result: one.result }),
    expectedText: ({ unplaced }) =>
      unplaced.command === 'read' ? undefined : 'a write returns its own value',
  })
}
