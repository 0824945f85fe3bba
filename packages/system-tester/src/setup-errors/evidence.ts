/** What a run shows about its setup, whether or not a process has exited. */
import type { TestRun } from '../index.ts'

export interface SetupError {
  readonly message: string
  /**
   * Where it must occur again with other seeds, since a seed or a fault may have caused it: in the start of the nodes, or
   * in whole runs without faults.
   */
  readonly confirmation: 'start' | 'run'
}

export const withoutFaults = 'even without any fault'

/** The time of a test counts from when all its nodes are ready. */
export function hasBegun(run: TestRun): boolean {
  return run.timeline.testMicros > 0
}

export function hasWorked({ clients, holders }: TestRun): boolean {
  const { locks = 0, elections = 0 } = holders?.counts ?? {}
  return locks + elections > 0 || clients.history.some(({ type }) => type === 'ok')
}
