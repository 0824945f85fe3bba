import type { ChangedStateError } from '../host/replay-check.ts'
import type { NotAMemberError } from '../members/member-identity.ts'

type KnownError = Partial<Pick<NotAMemberError | ChangedStateError, 'kind'>>

/** The last line of a node's log has the `kind` of the error with which it has exited. */
export function exitKindIn(log: string): KnownError['kind'] {
  try {
    return (JSON.parse(log.trimEnd().split('\n').at(-1) ?? '') as KnownError).kind
  } catch {
    // Node.js does not write JSON when it crashes.
    return undefined
  }
}
