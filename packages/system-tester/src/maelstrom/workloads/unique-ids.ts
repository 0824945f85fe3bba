import { examined } from '@quorate/protocol-api/contract/verdict'
import { isOk, type Operation, operationsOf } from '../../history/operations.ts'
import { propertyResult, type Violation } from '../../history/properties.ts'
import { canonicalText } from '../../messages/json.ts'
import type { Workload } from '../../messages/workload.ts'
import { anyValue, briefText, call } from './replies.ts'

export const uniqueIds: Workload = {
  name: 'unique-ids',
  summary: 'generate ids that are unique across all nodes',
  needsMessages: () => false,
  readOnly: [],
  generator: () => () => ({ f: 'generate', value: null }),
  probes: () => () => ({ f: 'generate', value: null }),
  client: () =>
    function* () {
      return (yield* call({ type: 'generate' }, { id: anyValue })).id
    },
  check(history) {
    const firstById = new Map<string, Operation>()
    let violation: Violation | undefined
    let duplicates = 0
    for (const operation of operationsOf(history).filter(isOk)) {
      const id = canonicalText(operation.completion.value)
      const first = firstById.get(id)
      if (first) {
        duplicates++
        violation ??= duplicate(first, operation)
      } else firstById.set(id, operation)
    }
    const ids = firstById.size + duplicates
    const compared = ids > 1 ? examined(ids, 'id') : { count: 0, text: 'fewer than two ids' }
    return {
      properties: [propertyResult('ids are unique', compared, violation)],
      details: { ids: firstById.size, duplicates },
    }
  },
}

function duplicate(first: Operation, second: Operation): Violation {
  const { node, value } = second.completion
  const detail =
    first.completion.node === node
      ? `${node} generated the id ${briefText(value)} twice`
      : `${first.completion.node} and ${node} both generated the id ${briefText(value)}`
  return { detail, operations: [first, second] }
}
