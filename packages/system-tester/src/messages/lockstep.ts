import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import type { NodeFiles, ReportedOperation } from './files.ts'
import type { Incident } from './incidents.ts'

/** A program whose clocks, random numbers and standard streams are under the harness's control. */
export interface LockstepProgram {
  /** Starts one node. All its random numbers, and the order of its threads, come from the seed. */
  start(seed: number, node?: NodeStart): LockstepNode
  /** A node's working directory. Without it, a crash leaves the node's files as they are. */
  filesOf?(name: string): NodeFiles
  /** @internal The disk of a node that reports no file operations, because its adapter knows what a power loss does. */
  ownDiskOf?(name: string): OwnDisk | undefined
}

/** @internal */
export interface OwnDisk {
  /** @returns a phrase for each thing that was lost */
  losePower(random: Random): string[]
}

/** What the harness can tell the host of a system, as the line `{"order":"terminate"}`: SIGTERM, or a snapshot of Redis. */
export type HostOrder = 'terminate' | 'save'

/** Why a node cannot go on. */
export interface FailureCause {
  /** `start`: the process or its client could not start. `stuck`: it spins, blocks or floods, or its adapter is gone. */
  readonly kind: 'exit' | 'signal' | 'start' | 'stuck'
  readonly exitCode?: number
}

/** The part of a step's output that says that the process has ended by itself. */
export function endOfProcess(
  exitCode: number | null,
  signal: string | null = null,
): { readonly failure: string; readonly cause: FailureCause } {
  return signal !== null || exitCode === null
    ? { failure: `was ended by ${signal}`, cause: { kind: 'signal' } }
    : { failure: `exited with code ${exitCode}`, cause: { kind: 'exit', exitCode } }
}

/** The `escape` of a node that has used the network. The adapters for Python and Rust send the same words. */
export const openedSocket = 'opened a socket'

/** The `failure` of a host for which the order `terminate` is a kill. */
export const endedWithoutListener = 'was ended by SIGTERM, for which it has no listener'

/** What a Redis has found on its disk when it started. */
export type LoadedData =
  | 'snapshot'
  | 'append-only file'
  | 'no snapshot'
  | 'no append-only file'
  | 'no persistence'

interface NodeStart {
  readonly name: string
  /** Whether its steps must list their `fileOperations`. */
  readonly reportsFiles: boolean
  /** Without it, asynchronous work takes no time. */
  readonly workDelays?: WorkDelays | undefined
}

/** What Node.js runs on its thread pool, and the callbacks of `setImmediate`. */
export const workKinds = ['files', 'crypto', 'zlib', 'dns', 'immediates'] as const
export type WorkKind = (typeof workKinds)[number]

/** Which asynchronous work of a JavaScript node takes virtual time, and how much. */
export interface WorkDelays {
  readonly kinds: readonly WorkKind[]
  readonly typicalMicros: Micros
}

/** A node that runs only during `step`. The first step has no line, and runs the program from its beginning. */
export interface LockstepNode {
  /** Runs the node until everything in it waits. */
  step(input: StepInput): StepOutput | Promise<StepOutput>
  /** Ends it at once. This may be called during a step, and more than once. */
  kill(): void
}

export interface StepInput {
  /** Its monotonic clock, which timers follow. It never goes back, but need not start at 0. */
  readonly monotonicMicros: Micros
  /** Its wall clock, in microseconds since 1970. A fault can make it jump. */
  readonly wallMicros: Micros
  /** A line for its standard input, without the line break. */
  readonly line: string | undefined
  /** Another line belongs to the same turn of the event loop, so timers and immediates wait for it. */
  readonly turnContinues?: boolean | undefined
  /** How long an asynchronous sync takes if the disk is slow. It is infinite while the disk stalls. */
  readonly syncMicros?: Micros | undefined
}

export interface StepOutput {
  /** What it wrote to its standard output in this step. A line may be unfinished. */
  readonly stdout: string
  readonly stderr: string
  readonly fileOperations?: readonly ReportedOperation[]
  /** When its next timer expires, on its monotonic clock; undefined if it has none. */
  readonly wakeMicros: Micros | undefined
  /** Present if it then goes on with asynchronous work, and not with a timer. */
  readonly wakesFor?: WorkKind | undefined
  /** The asynchronous file operations that have had their effect in this step, in words: `mkdir lock (EEXIST)`. */
  readonly fileCalls?: readonly string[] | undefined
  /** Whether any of its asynchronous work is unfinished. */
  readonly hasPendingWork?: boolean | undefined
  /** How many of its asynchronous syncs wait for a slow disk. */
  readonly waitingSyncs?: number | undefined
  /** Why it cannot go on, in words that follow its name: `exited with code 1`. */
  readonly failure?: string
  /** The same as data. Without it, the process counts as having exited with an error. */
  readonly cause?: FailureCause
  /** The errors that it has thrown in this step, and what it has looked for in vain. */
  readonly incidents?: readonly Incident[]
  /** What it did that the adapter cannot control, in words that follow its name: `opened a socket`. */
  readonly escape?: string
  /** What the user should know although the node goes on, in words that follow its name. */
  readonly warnings?: readonly string[]
  /** The same for what it did outside virtual time, if that may hide a bug: `read SQLite's clock`. */
  readonly uncontrolled?: readonly string[]
  /** For Redis, in its first step. */
  readonly loaded?: LoadedData | undefined
  /** For Redis: whether it has written a snapshot in this step. */
  readonly hasSaved?: boolean | undefined
}

/** A role's `start` that is still pending after this long counts as running, as a worker's main loop does. */
export const maxStartMicros = 10_000_000

/** What `init` adds for the host of a system. */
export interface StartRequest {
  /** The role's `start` has returned in an earlier process. So it is no main loop, and the client waits for it. */
  readonly awaitsStart?: boolean
}

/** The `result` of that host's `init_ok`. With `pending`, its `start` has not returned, or its script is not listening. */
export type StartReply = 'pending' | undefined
