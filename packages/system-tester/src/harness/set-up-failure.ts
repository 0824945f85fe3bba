import { secondsText } from '@quorate/primitives/quantity'
import { microsPerSecond } from '@quorate/protocol-api'
import { errorCodes, RequestFailed } from '../maelstrom/errors.ts'
import { excerptOf } from './message.ts'
import type { NodeUnderTest } from './node-under-test.ts'

export const setUpTimeoutMicros = 10 * microsPerSecond

export interface SetUpFailure {
  readonly why: string
  readonly kind: 'start' | 'set-up' | 'silent set-up'
}

/** Why the host of a system's client did not become ready. */
export function startFailure(error: Error): SetUpFailure {
  const timeout = secondsText(setUpTimeoutMicros)
  if (isTimeout(error))
    return { why: `did not finish client() within ${timeout}`, kind: 'silent set-up' }
  const text = error instanceof RequestFailed ? error.text : error.message
  return { why: `could not start: ${text}`, kind: 'start' }
}

/** Why a node did not become ready. */
export function setUpFailure(
  type: string,
  error: Error,
  { unfinishedLine }: NodeUnderTest,
): SetUpFailure {
  if (!isTimeout(error)) return { why: `did not accept ${type}: ${error.message}`, kind: 'set-up' }
  const what = `did not answer ${type} within ${secondsText(setUpTimeoutMicros)}`
  const kind = 'silent set-up'
  if (unfinishedLine !== '')
    return { why: `${what}. It printed ${excerptOf(unfinishedLine)} without a line break`, kind }
  const hint =
    error.text === ''
      ? '. Does it read its standard input, and flush its standard output?'
      : `: ${error.text}`
  return { why: what + hint, kind }
}

export function isTimeout(error: Error): error is RequestFailed & { readonly code: 0 } {
  return error instanceof RequestFailed && error.code === errorCodes.timeout
}
