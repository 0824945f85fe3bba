// For work that has no effect but its result. The real function computes it at once, and the program gets it later.

import type { WorkKind } from '@quorate/core/user-systems/protocol/lockstep'
import { wrapFunction } from '../wrapping.ts'
import type { ThreadPool } from './thread-pool.ts'

type Call = (...args: unknown[]) => unknown

/** A callback that runs once the simulated thread pool has finished a piece of work. */
export function delayed(pool: ThreadPool, kind: WorkKind, callback: Call): Call {
  return function (this: unknown, ...results) {
    pool.complete(kind, () => callback.apply(this, results))
  }
}

/** Delays the callback that a function takes as its last argument. Without one, the function is synchronous. */
export function delayCallback(pool: ThreadPool, kind: WorkKind, owner: object, name: string): void {
  wrapFunction(owner, name, (real, args) => {
    const callback = args.at(-1)
    if (typeof callback !== 'function') return real(...args)
    return real(...args.with(-1, delayed(pool, kind, callback as Call)))
  })
}

export function delayPromise(pool: ThreadPool, kind: WorkKind, owner: object, name: string): void {
  wrapFunction<Promise<unknown>>(owner, name, (real, args) => {
    const promise = real(...args)
    return new Promise((resolve, reject) => {
      promise.then(delayed(pool, kind, resolve), delayed(pool, kind, reject))
    })
  })
}
