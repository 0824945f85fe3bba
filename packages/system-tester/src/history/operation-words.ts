import { shortened } from '@quorate/primitives/shortened-text'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { truncated } from '@quorate/reports/diagram/value-words'
import type { WordedOperation } from '@quorate/reports/explanation/explained-operations'
import { isObject, type Json, jsonText } from '../messages/json.ts'
import type { Operation } from './operations.ts'

/** An operation's request, and its result if it succeeded. */
export interface OperationWords {
  readonly request: string
  readonly result: string | undefined
}

const maxValueLength = 160

/** @param isOfSystem whether its value has the fields of a request, rather than the argument of Maelstrom's function */
export function plainWords(
  { invocation, completion }: Operation,
  isOfSystem: boolean,
): OperationWords {
  const { f, value } = invocation
  const textOf = (json: Json) => {
    const text = jsonText(json)
    return shortened(text, maxValueLength)
  }
  const request =
    isOfSystem && isObject(value)
      ? truncated(plainValueWords({ ...value, kind: f }), maxValueLength)
      : `${f}${value === null ? '' : ` ${textOf(value)}`}`
  const isEcho = !isOfSystem && jsonText(completion.value) === jsonText(value)
  return { request, result: isEcho ? 'ok' : textOf(completion.value) }
}

/** An operation of a test, for an explanation. */
export function wordedOperation(
  { invocation, completion }: Operation,
  client: string,
  { request, result }: OperationWords,
): WordedOperation {
  const called = { client, request, call: invocation.index, callMicros: invocation.timeMicros }
  const returned = { return: completion.index, returnMicros: completion.timeMicros }
  const error = completion.error === undefined ? {} : { result: completion.error }
  if (completion.type === 'info') return { ...called, outcome: 'unknown', ...error }
  if (completion.type === 'fail') return { ...called, outcome: 'failed', ...error, ...returned }
  return { ...called, outcome: 'ok', result: result ?? 'ok', ...returned }
}
