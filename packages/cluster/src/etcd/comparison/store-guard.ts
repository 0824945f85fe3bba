import { refusals } from '@quorate/state-machines/etcd'
import { CallError, failures } from '../../wire/method.ts'
import { requestTimeoutMs } from '../leader-requests.ts'

/** What a member knows about its own store. It is `unchecked` from a start until the first comparison. */
type Standing = 'unchecked' | 'trusted' | 'disputed' | 'corrupt'

export function corruptFailure(): CallError {
  return new CallError(...refusals.corrupt)
}

/** Keeps answers and snapshots from being made of a store that may differ from the other members' stores. */
export class StoreGuard {
  readonly #listeners = new Set<() => void>()
  #standing: Standing = 'unchecked'
  #isStopped = false

  get standing(): Standing {
    return this.#standing
  }

  /** A corrupt store stays corrupt. */
  set standing(standing: Standing) {
    if (this.#standing !== 'corrupt') this.#standing = standing
    for (const listener of this.#listeners) listener()
  }

  /** Whether the store is known to differ from another member's store. */
  get differs(): boolean {
    return this.#standing === 'disputed' || this.#standing === 'corrupt'
  }

  /** Fails the calls that are waiting for the first comparison. */
  stop(): void {
    this.#isStopped = true
    for (const listener of this.#listeners) listener()
  }

  /** @throws CallError if the store is known to differ */
  demandNoDifference(): void {
    if (this.differs) throw corruptFailure()
  }

  /**
   * Waits for the first comparison, after a request has shown that there is a quorum. A disputed store passes, because
   * the operator must still be able to read its alarms and to remove a member.
   * @param failure the error for a corrupt store
   * @returns nothing if there is no need to wait
   * @throws CallError
   */
  untilCompared(failure: () => CallError): Promise<void> | undefined {
    if (this.#standing === 'trusted') return undefined
    const hasEnded = () => this.#standing !== 'unchecked' || this.#isStopped
    return this.#until(hasEnded, AbortSignal.timeout(requestTimeoutMs)).then(() => {
      if (this.#standing === 'unchecked') throw failures.timedOut()
      if (this.#standing === 'corrupt') throw failure()
    })
  }

  /** Resolves once the store is trusted, or the signal has aborted. */
  untilTrusted(signal: AbortSignal): Promise<void> {
    return this.#until(() => this.#standing === 'trusted', signal)
  }

  #until(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const check = () => {
        if (!(isDone() || signal.aborted)) return
        this.#listeners.delete(check)
        signal.removeEventListener('abort', check)
        resolve()
      }
      this.#listeners.add(check)
      signal.addEventListener('abort', check)
      check()
    })
  }
}
