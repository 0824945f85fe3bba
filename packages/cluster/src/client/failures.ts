import { fitted } from '@quorate/primitives/shortened-text'
import { refusals } from '@quorate/state-machines/etcd'
import { hasKind, withoutEtcdPrefix } from '../wire/call-error-kind.ts'
import { CallError, codes, failures, maxMessageBytes } from '../wire/method.ts'
import type { Call } from './channel.ts'
import {
  BadRequestError,
  CompactedError,
  RefusedError,
  UnknownOutcomeError,
} from './client-errors.ts'

/** Classifies the error of one attempt. */
export type Failure =
  /** The request is invalid or forbidden, so a retry will not help. */
  | 'invalid'
  /** The store has exceeded its quota. */
  | 'full'
  /** This attempt did nothing, and a later one may succeed. */
  | 'retryable'
  /** This attempt did nothing, because its session has expired. */
  | 'session expired'
  /** This attempt may have taken effect. */
  | 'unknown'

/** The messages with which etcd refuses a request that it has not proposed. */
const refusedAtOnce: ReadonlySet<string> = new Set([
  failures.noLeader().message,
  failures.stopped().message,
  refusals.corrupt[1],
])

export function failureOf({ code, message }: CallError): Failure {
  switch (code) {
    case codes.invalidArgument:
    case codes.failedPrecondition:
      return hasKind(message, 'notLeader', 'neverHadLeader', 'wrongRole', 'oldAuthRevision')
        ? 'retryable'
        : 'invalid'
    case codes.notFound:
    case codes.permissionDenied:
    case codes.outOfRange:
    case codes.unimplemented:
      return 'invalid'
    case codes.resourceExhausted:
      return hasKind(message, 'overloaded') ? 'retryable' : 'full'
    case codes.unauthenticated:
      return 'retryable'
    case codes.aborted:
      return 'session expired'
    default:
      return refusedAtOnce.has(message) ? 'retryable' : 'unknown'
  }
}

/**
 * The error that the user gets after the last attempt.
 * @param mayHaveApplied whether any attempt of it may have taken effect
 */
export function finalError(what: string, last: CallError, mayHaveApplied: boolean): Error {
  const request = fitted(what, 80)
  const reason =
    last.message === refusals.userEmpty[1]
      ? 'this cluster needs a user and a password'
      : withoutEtcdPrefix(last.message)
  const options = { cause: last }
  if (mayHaveApplied) {
    return new UnknownOutcomeError(
      `it is not known whether '${request}' was done: ${reason}`,
      options,
    )
  }
  const message = `'${request}' was not done: ${reason}`
  if (last.message === refusals.compacted[1]) return new CompactedError(message, options)
  if (failureOf(last) === 'invalid') return new BadRequestError(message, options)
  return new RefusedError(message, options)
}

/** @throws BadRequestError if the request is too large, RefusedError if its deadline has passed */
export function checkSendable({ request, what }: Call, deadlineMs: number): void {
  if (performance.now() >= deadlineMs) {
    throw finalError(
      what,
      new CallError(codes.deadlineExceeded, 'it timed out while waiting for earlier requests'),
      false,
    )
  }
  const framingBytes = 1_024
  if (request.length + framingBytes > maxMessageBytes)
    throw finalError(what, failures.tooLarge(), false)
}

/** Whether the cluster could not be reached, so that the same request may succeed later. */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof RefusedError)) return error instanceof UnknownOutcomeError
  return (error.cause as Error | undefined)?.message !== refusals.noSpace[1]
}
