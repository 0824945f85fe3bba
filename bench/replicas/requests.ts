// A replica's process reads requests from stdin and writes answers to stdout, one line of JSON each.

export type Request =
  | { readonly kind: 'status' }
  | { readonly kind: 'fill'; readonly jobs: number; readonly payloadBytes: number }
  /** Each caller waits for its result before its next command. The commands add and take a job in turn. */
  | {
      readonly kind: 'load'
      readonly callers: number
      readonly commands: number
      readonly payloadBytes: number
    }
  /** Only for Quorate: waits until the replica has caught up. */
  | { readonly kind: 'ready' }
  /** Only for Quorate: the longest event-loop delay and the longest block since the last such request. */
  | { readonly kind: 'delay' }
  /** Only for Quorate: the slowest calls and the lost locks since the last such request. The first one starts them. */
  | { readonly kind: 'probe' }
  /** Only for Quorate: one caller reads a job, and another runs commands. A late call delays the caller's next one. */
  | {
      readonly kind: 'paced'
      readonly durationMs: number
      readonly readsPerSecond: number
      readonly commandsPerSecond: number
      readonly payloadBytes: number
    }

export interface PacedCalls {
  /** Of the calls that succeeded. */
  readonly latenciesMs: readonly number[]
  readonly errors: number
  readonly elapsedMs: number
}

/** How long a call took, and how much processor time the caller's thread used meanwhile. */
export interface Wait {
  readonly wallMs: number
  readonly processorMs: number
}

export interface Answers {
  readonly status: {
    readonly isLeader: boolean
    readonly term: number
    /** How many it has taken or received. */
    readonly snapshots: number
    /** Only from Quorate: the size of its latest snapshot. */
    readonly snapshotBytes?: number
  }
  readonly fill: object
  readonly load: {
    readonly elapsedMs: number
    readonly medianMs: number
    readonly p99Ms: number
    readonly maxMs: number
  }
  readonly ready: object
  readonly delay: { readonly maxMs: number; readonly blockMs: number }
  readonly probe: { readonly store: Wait; readonly command: Wait; readonly lostLocks: number }
  readonly paced: { readonly reads: PacedCalls; readonly commands: PacedCalls }
}
