import { setTimeout as sleep } from 'node:timers/promises'

/** The pause between two passes, for a small data directory. */
const minPauseMs = 10_000
/** Larger directories are checked less often, so that the average read rate stays below this. */
const bytesPerMs = 1_000

/**
 * Scrubbing: verifies a running node's files in the background. Bit rot is then found while the node can
 * still rewrite them from memory, and not at the next start.
 * @param scrub checks and repairs all files once, and returns how many bytes it has read
 */
export async function scrubUntil(signal: AbortSignal, scrub: () => Promise<number>): Promise<void> {
  for (let bytes = 0; ; bytes = await scrub()) {
    const pauseMs = Math.max(minPauseMs, bytes / bytesPerMs)
    await sleep(pauseMs, undefined, { signal, ref: false }).catch(() => {})
    if (signal.aborted) return
  }
}
