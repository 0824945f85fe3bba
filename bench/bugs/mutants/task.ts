import type { Subject } from './subjects.ts'

/** The work of one child process: one engine on one file. All times are processor time. */
export interface Task extends Pick<Subject, 'parameters' | 'counts'> {
  readonly engine: 'plain check' | 'chaos' | 'deep search'
  readonly file: string
  /** The engine is asked to stop after this time. Without it, plain check runs to its end. */
  readonly budgetSeconds: number | undefined
  /** The process is killed after this time. */
  readonly maxSeconds: number
  /** A mutant's violations, whose seeds this task tries first on the unmutated subject. */
  readonly suspects?: readonly Violation[]
}

export interface Violation {
  readonly property: string
  readonly because: string
  /** The seed of the chaos run that showed it. */
  readonly seed?: number
}

export interface Findings {
  readonly violations: readonly Violation[]
  readonly isAborted: boolean
}

export type TaskResult = { readonly seconds: number } & (
  | ({ readonly kind: 'ended' } & Findings)
  /** `crashed` is an error in Quorate or in the benchmark. */
  | { readonly kind: 'invalid' | 'killed' | 'crashed'; readonly because: string }
)
