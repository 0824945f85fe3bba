import type { Result, Task } from './task.ts'

/** Keeps the results of an engine. */
export interface ResultSink {
  /** Takes results; the same one may come more than once. They survive the end of this process. */
  keep(results: readonly Result[]): void
  /** Resolves once all results so far are on the disk. */
  durable(): Promise<void>
}

/** Runs the tasks of a sweep: in threads of this process, or by workers on any machine. */
export interface Engine {
  /** The workers, as the progress line names them: `2 threads`. */
  readonly workers: string
  /**
   * Does every task, in any order.
   * @param signal ends the work early
   */
  perform(tasks: Iterator<Task>, sink: ResultSink, signal: AbortSignal): Promise<void>
  close(): Promise<void>
}
