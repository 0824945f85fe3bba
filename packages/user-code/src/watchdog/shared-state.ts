import type { JobWatch } from '../job-code.ts'

/** The indices of the numbers that the watchdog shares with the threads that it watches. */
export const cells = {
  /** Grows as long as the event loop of the watchdog's owner runs. */
  heartbeats: 0,
  /** 1 once another thread works for one of the owner's jobs. */
  hasThreads: 1,
  /** 1 while the watchdog is connected, and -1 once it must not connect any more. */
  connection: 2,
} as const

export interface WatchdogData extends Omit<JobWatch, 'limitSeconds'> {
  readonly parentFd: number | undefined
}
