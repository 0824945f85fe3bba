import { examined } from '@quorate/protocol-api/contract/verdict'
import { isOk, type Operation, operationsOf } from '../../history/operations.ts'
import { propertyResult, type Violation } from '../../history/properties.ts'
import { canonicalText } from '../../messages/json.ts'
import type { Workload } from '../../messages/workload.ts'
import { anyValue, briefText, call } from './replies.ts'

export const echo: Workload = {
  name: 'echo',
  summary: 'reply with the value of the request',
  needsMessages: () => false,
  readOnly: [],
  generator: (_, random) => () => ({ f: 'echo', value: `Please echo ${random.below(128)}` }),
  client: () =>
    function* ({ value }) {
      return (yield* call({ type: 'echo', echo: value }, { echo: anyValue })).echo
    },
  check(history) {
    const operations = operationsOf(history)
    const name = 'replies echo their requests'
    const requests = examined(operations.length, 'request')
    return { properties: [propertyResult(name, requests, wrongEcho(operations))] }
  },
}

function wrongEcho(operations: readonly Operation[]): Violation | undefined {
  for (const operation of operations) {
    const { node, value, error } = operation.completion
    const sent = operation.invocation.value
    if (isOk(operation) && canonicalText(value) === canonicalText(sent)) continue
    const detail = isOk(operation)
      ? `${node} answered ${briefText(sent)} with ${briefText(value)}`
      : `${node} did not echo ${briefText(sent)}: the request ended with ${error}`
    return { detail, operations: [operation] }
  }
  return undefined
}
