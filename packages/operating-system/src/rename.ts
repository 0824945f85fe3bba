// On Windows, a virus scanner or the search indexer opens a file as soon as it is written. A rename from or
// onto that file fails until they close it, and libuv does not try again.

import { renameSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'

/** libuv's codes for ERROR_ACCESS_DENIED and ERROR_SHARING_VIOLATION. */
const heldFileCodes = ['EPERM', 'EBUSY']

/** The delays double from 1 ms, so a rename that can never succeed fails after about two seconds. */
const maxRetries = 11

/** Renames a file or a directory. On Windows, it waits for another program that holds it open. */
export async function renameWithRetry(from: string, to: string): Promise<void> {
  for (let retries = 0; ; retries++) {
    try {
      return await rename(from, to)
    } catch (error) {
      if (!shouldRetry(error, retries)) throw error
    }
    await sleep(2 ** retries)
  }
}

/** The same, for a caller that must not let other events in between. */
export function renameWithRetrySync(from: string, to: string): void {
  for (let retries = 0; ; retries++) {
    try {
      renameSync(from, to)
      return
    } catch (error) {
      if (!shouldRetry(error, retries)) throw error
    }
    // This blocks the thread without keeping a core busy.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 ** retries)
  }
}

function shouldRetry(error: unknown, retries: number): boolean {
  const { code = '' } = error as NodeJS.ErrnoException
  return process.platform === 'win32' && heldFileCodes.includes(code) && retries < maxRetries
}
