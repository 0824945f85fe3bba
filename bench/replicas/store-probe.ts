import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Replica } from '@quorate/cluster'
import { threadTimeMs } from './block-monitor.ts'
import type { Answers } from './requests.ts'

const pauseMs = 20
const ttlSeconds = 3

const nothingFound = () => ({
  store: { wallMs: 0, processorMs: 0 },
  command: { wallMs: 0, processorMs: 0 },
  lostLocks: 0,
})

/** Holds a lock, and calls `get`, `put` and a command in loops, until the process ends. */
export class StoreProbe {
  #found = nothingFound()

  constructor(
    replica: Pick<Replica, 'get' | 'put' | 'lock'>,
    key: string,
    command: () => Promise<unknown>,
  ) {
    void this.#repeat('command', command)
    void this.#repeat('store', () => replica.get(key))
    void this.#repeat('store', () => replica.put(key, 'x'))
    void this.#hold(() => replica.lock(`lock of ${key}`, { ttlSeconds }))
  }

  /** What has happened since the last call. */
  take(): Answers['probe'] {
    const found = this.#found
    this.#found = nothingFound()
    return found
  }

  async #repeat(kind: 'store' | 'command', call: () => Promise<unknown>): Promise<void> {
    for (; ; await sleep(pauseMs)) {
      const [calledMs, usedMs] = [performance.now(), threadTimeMs()]
      await call()
      const slowest = this.#found[kind]
      slowest.wallMs = Math.max(slowest.wallMs, performance.now() - calledMs)
      slowest.processorMs = Math.max(slowest.processorMs, threadTimeMs() - usedMs)
    }
  }

  async #hold(lock: () => Promise<{ readonly signal: AbortSignal }>): Promise<void> {
    for (; ; this.#found.lostLocks += 1) {
      const { signal } = await lock()
      if (!signal.aborted) await once(signal, 'abort')
    }
  }
}
