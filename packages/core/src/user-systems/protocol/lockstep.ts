import type { Micros } from '../../model/index.ts'
import type { NodeFiles, ReportedOperation } from './files.ts'

/** A program whose clocks, random numbers and standard streams are under the harness's control. */
export interface LockstepProgram {
  /** Starts one node. All its random numbers, and the order of its threads, come from the seed. */
  start(seed: number, node?: NodeStart): LockstepNode
  /** A node's working directory. Without it, a crash leaves the node's files as they are. */
  filesOf?(name: string): NodeFiles
}

export interface NodeStart {
  readonly name: string
  /** Whether its steps must list their `fileOperations`. */
  readonly reportsFiles: boolean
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
}

export interface StepOutput {
  /** What it wrote to its standard output in this step. A line may be unfinished. */
  readonly stdout: string
  readonly stderr: string
  readonly fileOperations?: readonly ReportedOperation[]
  /** When its next timer expires, on its monotonic clock; undefined if it has none. */
  readonly wakeMicros: Micros | undefined
  /** Why it cannot go on, in words that follow its name: `exited with code 1`. */
  readonly failure?: string
  /** What it did that the adapter cannot control, in words that follow its name: `opened a socket`. */
  readonly escape?: string
  /** What the user should know although the node goes on, in words that follow its name. */
  readonly warnings?: readonly string[]
}
