// For work that has no effect but its result. The real function computes it at once, and the program gets it later.

import type { WorkKind } from '@quorate/core/user-systems/protocol/lockstep'
import type { CurrentNode } from '../node-state.ts'

type Call = (...args: unknown[]) => unknown

/** A callback that runs once the simulated thread pool has finished a piece of work. */
export function delayed(current: CurrentNode, kind: WorkKind, callback: Call): Call {
  return function (this: unknown, ...results) {
    current().threadPool.complete(kind, () => callback.apply(this, results))
  }
}

/** Delays the callback that a function takes as its last argument. Without one, the function is synchronous. */
export function delayCallback(
  current: CurrentNode,
  kind: WorkKind,
  owner: object,
  name: string,
): void {
  replace(owner, name, (real, self, args) => {
    const callback = args.at(-1)
    if (typeof callback !== 'function') return Reflect.apply(real, self, args)
    return Reflect.apply(real, self, args.with(-1, delayed(current, kind, callback as Call)))
  })
}

export function delayPromise(
  current: CurrentNode,
  kind: WorkKind,
  owner: object,
  name: string,
): void {
  replace(owner, name, (real, self, args) => {
    const promise = Reflect.apply(real, self, args) as Promise<unknown>
    if (!current().threadPool.delays(kind)) return promise
    return new Promise((resolve, reject) => {
      promise.then(delayed(current, kind, resolve), delayed(current, kind, reject))
    })
  })
}

/** A proxy keeps the function's own properties, which `util.promisify` reads. */
function replace(
  owner: object,
  name: string,
  apply: (real: Call, self: unknown, args: unknown[]) => unknown,
): void {
  const real = Reflect.get(owner, name) as Call | undefined
  if (real !== undefined) Reflect.set(owner, name, new Proxy(real, { apply }))
}
