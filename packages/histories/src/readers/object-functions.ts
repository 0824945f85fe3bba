import { HistoryError } from '@quorate/properties/history'
import { pairOf } from './datum.ts'
import { type Action, actionNamed } from './function-names.ts'
import { porcupineCall } from './porcupine.ts'
import type { RecordedHistory, RecordedOperation } from './recorded-history.ts'
import { customModelAdvice } from './struct-reader.ts'

export type { Action }

/** The built-in models. */
export type ObjectKind = 'register' | 'kv'

const allowed: Readonly<Record<ObjectKind, readonly Action[]>> = {
  register: ['read', 'write', 'cas'],
  kv: ['read', 'write', 'append', 'delete', 'cas'],
}
const examples = {
  register: 'a register has read, write and cas',
  kv: 'a key-value store has get, put, append, delete and cas',
} as const

/** @throws HistoryError if the object has no such function. */
export function actionOf(kind: ObjectKind, operation: RecordedOperation): Action {
  const action = actionNamed(operation.f)
  if (action !== undefined && allowed[kind].includes(action)) return action
  throw unknownFunction(operation, examples[kind])
}

function unknownFunction({ f, callLine }: RecordedOperation, example: string): HistoryError {
  return new HistoryError(
    `line ${callLine} has the function ${JSON.stringify(f)}; ${example}; for another object, ${customModelAdvice}`,
  )
}

/**
 * Guesses the object of a history from the names of its functions: a register has reads and writes,
 * a key-value store gets and puts.
 *
 * @throws HistoryError if they fit neither.
 */
export function guessedObject({ operations }: RecordedHistory): ObjectKind {
  const isOfStore = operations.map((recorded) => {
    const operation = recorded.isPorcupine ? { ...recorded, ...porcupineCall(recorded) } : recorded
    const action = actionNamed(operation.f)
    if (action === undefined) {
      throw unknownFunction(operation, `${examples.register}, ${examples.kv}`)
    }
    const hasKey = operation.key !== undefined || pairOf(operation.value) !== undefined
    return (
      action === 'append' || action === 'delete' || (/^(?:get|put)$/i.test(operation.f) && hasKey)
    )
  })
  return isOfStore.includes(true) ? 'kv' : 'register'
}
