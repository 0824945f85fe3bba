/** The request certainly had no effect: every node refused it until the timeout. It is safe to retry. */
export class RefusedError extends Error {
  override readonly name = 'RefusedError'
}

/** The request was sent, but no response came in time. It may have taken effect, or may still do so. */
export class UnknownOutcomeError extends Error {
  override readonly name = 'UnknownOutcomeError'
}

/** The request is invalid or not permitted, and had no effect. */
export class BadRequestError extends Error {
  override readonly name: string = 'BadRequestError'
}

/**
 * The revision that a read or a watch needs has been compacted. Read the current state, and continue from
 * its revision.
 */
export class CompactedError extends BadRequestError {
  override readonly name = 'CompactedError'
}
