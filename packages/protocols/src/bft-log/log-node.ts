import {
  bytes,
  type FieldValues,
  type Host,
  type Infer,
  map,
  natural,
  type ParameterValues,
  struct,
  union,
} from '@quorate/protocol-api'
import { Sessions } from '@quorate/state-machines/session'
import { Request } from '@quorate/state-machines/signed-request'

// The papers on Byzantine logs order opaque blocks. This folder has the rest of a replicated service: signed
// requests, exactly-once execution, and checkpoints. A protocol spreads these fields and parameters into its own.

export const logState = {
  /** The number of entries executed so far. */
  lastIndex: natural,
  sessions: Sessions,
  /** Pending requests: the latest of each client, in order of arrival. */
  pending: map(natural, struct({ request: Request, arrival: natural })),
  arrivals: natural,
}

export const logParameters = {
  maxRequestsPerBlock: {
    what: 'maximum number of requests in one block',
    unit: 'requests',
    initial: 256,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxPendingRequests: {
    what: 'a node ignores requests once it has this many pending',
    unit: 'requests',
    initial: 65_536,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
  maxSessions: {
    what: 'maximum number of client sessions; the least recently used expire first',
    unit: 'sessions',
    initial: 10_000,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
} as const

/** The commands that a client may submit. */
export const LogCommand = union({
  /** Apply `body` to the state machine, exactly once per request. Reads are ordered like writes. */
  execute: { body: bytes, signature: bytes },
})
export type LogCommand = Infer<typeof LogCommand>

/** The part of a node that the functions in this folder use. */
export interface LogNode extends FieldValues<typeof logState> {
  readonly host: Host<never, never, never>
  readonly parameters: ParameterValues<typeof logParameters>
  /** Did the client sign this request? Normally `isPendingOrSigned`. */
  isGenuine(request: Request): boolean
}
