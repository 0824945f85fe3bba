import { setTimeout as sleep } from 'node:timers/promises'

/** Waits for this long, or until the signal comes. */
export async function sleepUnlessAborted(delayMs: number, signal: AbortSignal): Promise<void> {
  await sleep(delayMs, undefined, { signal }).catch(() => {})
}
