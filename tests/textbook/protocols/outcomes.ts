import type { Outcome } from 'quorate'

/** The reply to a command that has no result. */
export const done: Outcome = { kind: 'done', result: new Uint8Array() }
