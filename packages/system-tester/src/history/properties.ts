import {
  type Examined,
  type Finding,
  findingOf,
  judge,
} from '@quorate/protocol-api/contract/verdict'
import type { PropertyResult } from '../messages/workload.ts'
import { isOk, type Operation } from './operations.ts'

/** A sentence that says what went wrong, and the operations that show it. */
export interface Violation {
  readonly detail: string
  readonly operations: readonly Operation[]
}

/** @param undecided why finding no violation proves nothing */
export function propertyResult(
  name: string,
  examined: Examined,
  violation?: Violation,
  undecided?: string,
): PropertyResult {
  const { verdict } = judge([{ violation: violation?.detail, undecided, examined }])
  if (!violation) return { name, verdict, examined, ...(undecided && { detail: undecided }) }
  const indexes = violation.operations.flatMap((one) => [
    one.invocation.index,
    one.completion.index,
  ])
  const events = [...new Set(indexes)].sort((a, b) => a - b)
  return { name, verdict, examined, detail: violation.detail, events }
}

/** A property's result, as evidence for the verdict on the run. */
export function propertyFinding({ verdict, detail, examined }: PropertyResult): Finding {
  const isUnexercised = verdict !== 'violated' && detail === undefined && examined?.count === 0
  return isUnexercised ? { examined } : findingOf({ verdict })
}

/** Says which node's final state is unknown, if there is one. */
export function missingFinalRead(operations: readonly Operation[]): string | undefined {
  const finalReads = operations.filter(({ invocation }) => invocation.isFinal)
  if (finalReads.length === 0) return 'the run ended before the final reads'
  const answered = new Set(finalReads.filter(isOk).map(({ invocation }) => invocation.node))
  const failed = finalReads.find(({ invocation }) => !answered.has(invocation.node))?.completion
  return failed && `the final read of ${failed.node} ended with ${failed.error}`
}
