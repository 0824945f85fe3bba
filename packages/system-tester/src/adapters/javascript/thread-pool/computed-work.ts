import { nativeModule } from '../module-loading.ts'
import { wrapFunction } from '../wrapping.ts'
import { delayCallback, delayPromise } from './delayed-results.ts'
import type { ThreadPool } from './thread-pool.ts'

const crypto = process.getBuiltinModule('node:crypto')

const withCallback =
  `argon2 checkPrime decapsulate diffieHellman encapsulate generateKey generateKeyPair generatePrime hkdf pbkdf2
  randomBytes randomFill randomInt scrypt sign verify`.split(/\s+/)
/** Importing and exporting a key needs no thread. */
const ofSubtle =
  `decapsulateBits decapsulateKey decrypt deriveBits deriveKey digest encapsulateBits encapsulateKey encrypt generateKey
  sign unwrapKey verify wrapKey`.split(/\s+/)

/** Completes the asynchronous calls of `node:crypto` and `node:zlib` on the simulated thread pool. */
export function scheduleComputedWork(pool: ThreadPool): void {
  if (pool.delays('crypto')) scheduleCrypto(pool)
  if (pool.delays('zlib')) scheduleZlib(pool)
}

function scheduleCrypto(pool: ThreadPool): void {
  for (const name of withCallback) delayCallback(pool, 'crypto', crypto, name)
  const subtle: object = Object.getPrototypeOf(crypto.subtle)
  for (const name of ofSubtle) delayPromise(pool, 'crypto', subtle, name)
}

/** A native stream is given one function, which it calls after each asynchronous write that succeeds. */
function scheduleZlib(pool: ThreadPool): void {
  const completions = new WeakMap<object, () => void>()
  for (const { prototype } of compressors()) {
    wrapFunction<unknown, object>(prototype, 'init', (real, args, stream) => {
      const keep = (done: () => void) => () => completions.set(stream, () => done.call(stream))
      return real(...args.map((one) => (typeof one === 'function' ? keep(one as () => void) : one)))
    })
    wrapFunction<void, object>(prototype, 'write', (real, args, stream) => {
      real(...args)
      pool.complete('zlib', () => {
        const complete = completions.get(stream)
        completions.delete(stream)
        complete?.()
      })
    })
  }
}

/** The native classes of `node:zlib`, which need not be loaded for this. */
function compressors(): { prototype: object }[] {
  const { noDeprecation } = process
  // The warning about this binding would get into the node's log.
  Reflect.set(process, 'noDeprecation', true)
  const zlib = nativeModule<Record<string, never>>('zlib')
  if (!noDeprecation) Reflect.deleteProperty(process, 'noDeprecation')
  return Object.values(zlib).filter((one) => Object(one).prototype?.init !== undefined)
}
