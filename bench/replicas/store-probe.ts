import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Replica } from '@quorate/cluster'
import { threadTimeMs } from './block-monitor.ts'
import type { Answers } from './requests.ts'

const pauseMs = 20
const ttlSeconds = 3

/** Holds a lock, and calls `get` and `put` in loops, until the process ends. */
export class StoreProbe {
  #found = { maxMs: 0, maxProcessorMs: 0, lostLocks: 0 }

  constructor(replica: Pick<Replica, 'get' | 'put' | 'lock'>, key: string) {
    void this.#repeat(() => replica.get(key))
    void this.#repeat(() => replica.put(key, 'x'))
    void this.#hold(() => replica.lock(`lock of ${key}`, { ttlSeconds }))
  }

  /** What has happened since the last call. */
  take(): Answers['probe'] {
    const found = this.#found
    this.#found = { maxMs: 0, maxProcessorMs: 0, lostLocks: 0 }
    return found
  }

  async #repeat(call: () => Promise<unknown>): Promise<void> {
    for (; ; await sleep(pauseMs)) {
      const [calledMs, usedMs] = [performance.now(), threadTimeMs()]
      await call()
      const found = this.#found
      found.maxMs = Math.max(found.maxMs, performance.now() - calledMs)
      found.maxProcessorMs = Math.max(found.maxProcessorMs, threadTimeMs() - usedMs)
    }
  }

  async #hold(lock: () => Promise<{ readonly signal: AbortSignal }>): Promise<void> {
    for (; ; this.#found.lostLocks += 1) {
      const { signal } = await lock()
      if (!signal.aborted) await once(signal, 'abort')
    }
  }
}
