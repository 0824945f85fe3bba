// For work that has no effect but its result. The real function starts at once, and has finished before the next virtual
// event. The simulated work is submitted with the call, since the moment of the real completion is not deterministic.

import type { WorkKind } from '../../../messages/lockstep.ts'
import { wrapFunction } from '../wrapping.ts'
import type { ThreadPool } from './thread-pool.ts'

/** Delays the callback that a function takes as its last argument. Without one, the function is synchronous. */
export function delayCallback(pool: ThreadPool, kind: WorkKind, owner: object, name: string): void {
  wrapFunction(owner, name, (real, args) => {
    const callback = args.at(-1)
    if (typeof callback !== 'function') return real(...args)
    let results: unknown[] = []
    const returned = real(...args.with(-1, (...given: unknown[]) => (results = given)))
    pool.complete(kind, () => callback(...results))
    return returned
  })
}

export function delayPromise(pool: ThreadPool, kind: WorkKind, owner: object, name: string): void {
  wrapFunction<Promise<unknown>>(owner, name, (real, args) => {
    const promise = real(...args)
    // The program handles a rejection later.
    promise.catch(() => {})
    return new Promise((resolve) => pool.complete(kind, () => resolve(promise)))
  })
}
