// What the fast path's process and its parent send each other, as one line of JSON each.

import type { TestPlan } from '@quorate/core/user-systems/index'
import type { ScriptLaunch } from '../launch/launch.ts'
import type { HostSettings } from '../lockstep/adapter.ts'
import type { StepReport } from '../lockstep/step-report.ts'

/** What a node runs. */
export interface NodeProgram {
  readonly launch: ScriptLaunch
  readonly host: HostSettings | undefined
  /** Whether its own process would have Quorate's loader. */
  readonly usesLoader: boolean
}

/** The parent's first line. Each later one is a plan. */
export interface Setup {
  /** By the name of the host. If all nodes run one program, its name is empty. */
  readonly programs: { readonly [name: string]: NodeProgram }
  readonly directory: string
  /** The name of the workload, which may be a path that is relative to `cwd`. */
  readonly workload: TestPlan['settings']['workload']
  readonly cwd: string
}

/** The last entry of a run. It is sent only if the nodes have stayed isolated. */
export interface RunEnd {
  readonly traceHash: string
  readonly modules: readonly string[]
  /** Whether the process holds so much memory that the next run needs a new one. */
  readonly isSpent: boolean
}

/**
 * The process answers with lists of entries: all that its harness has learned from the nodes, in order. A list ends
 * only where a step begins. `files` is a node's directory, serialized by `node:v8`, in base64.
 */
export type Entry = StepReport | { readonly files: string } | RunEnd
