import { isError } from '@quorate/primitives/realms'
import { sourceLocationOf } from '@quorate/primitives/source-location'
import { describeValue } from './schema/mismatch.ts'

/**
 * A mistake in a user's protocol that leaves a run or a search without a verdict, such as a checker
 * that throws. An exception in a step of a node is not one: it violates the property `assertion`.
 */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError'
}

const locationPrefix = ', at '
const endingLocation = new RegExp(`${locationPrefix}([^,]+:\\d+)$`)

/** The message of an exception, followed by its file and line if a user's code caused it. */
export function thrownText(error: unknown): string {
  if (!isError(error)) return typeof error === 'string' ? error : describeValue(error)
  // oxlint-disable-next-line error-text/no-matching -- V8's wording only chooses the advice
  const hint = error.message.endsWith('object is not extensible')
    ? ' (every field of a node must be declared in its state)'
    : ''
  const location = sourceLocationOf(error)
  return `${error.message}${hint}${location === undefined ? '' : locationPrefix + location}`
}

/** The file and line with which `thrownText` has ended a text. Reports and traces keep only that text of an exception. */
export function thrownLocationOf(text: string): string | undefined {
  return endingLocation.exec(text)?.[1]
}

/** A one-line message for an exception that a user's protocol caused; undefined for any other exception. */
export function protocolErrorText(error: unknown): string | undefined {
  if (!isError(error)) return undefined
  // Compares names, since an error that comes from another thread has lost its class.
  if (error.name === 'ProtocolError') return error.message
  const isCaused = error.name === 'ForgottenPart' || sourceLocationOf(error) !== undefined
  return isCaused ? thrownText(error) : undefined
}
