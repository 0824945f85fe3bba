import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { siblingModule } from '@quorate/operating-system/sibling-module'

/** The thread ends after this long without a check, to free its memory. */
const maxIdleMs = 10_000

/** Users who were imported from etcd have such a hash until they change their password. */
export function isBcryptHash(hash: string): boolean {
  return /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z\d]{53}$/.test(hash)
}

/** Verifies bcrypt hashes in a worker thread, since one check would block the event loop for 100 ms. */
export class Bcrypt {
  #worker: Worker | undefined
  #idleTimer: NodeJS.Timeout | undefined

  /** The previous call must have finished. */
  async matches(password: string, hash: string): Promise<boolean> {
    clearTimeout(this.#idleTimer)
    const worker = this.#worker ?? new Worker(siblingModule(import.meta.url, 'bcrypt-worker'))
    // A thread that fails is not used again.
    this.#worker = undefined
    worker.ref()
    worker.postMessage({ password, hash })
    const [isMatch] = await once(worker, 'message')
    worker.unref()
    this.#worker = worker
    this.#idleTimer = setTimeout(() => {
      this.#worker = undefined
      void worker.terminate()
    }, maxIdleMs).unref()
    return isMatch === true
  }
}
