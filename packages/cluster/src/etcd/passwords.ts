import { createHmac, randomBytes, scrypt, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { failures } from '../wire/method.ts'
import { Bcrypt, isBcryptHash } from './bcrypt.ts'

const derive = promisify<string, string, number, Buffer>(scrypt)
/** The name includes the cost: N = 16384, r = 8, p = 1, which are the defaults of Node.js. */
const scheme = 'scrypt-14-8-1'
const keyBytes = 32
const maxWaiting = 64
const maxWaitingPerCaller = 8
const maxCacheEntries = 1_000

/**
 * Hashes and verifies passwords with scrypt, and verifies the bcrypt hashes of users imported from etcd. It runs
 * one hash at a time, because fsync needs the same thread pool.
 */
export class Passwords {
  readonly #secret = randomBytes(32)
  /** A cache of successful and in-flight checks, so that a client can send its password with every request. */
  readonly #checks = new Map<string, Promise<boolean>>()
  readonly #bcrypt = new Bcrypt()
  readonly #callers: object[] = []
  #last: Promise<unknown> = Promise.resolve()

  /** @param caller each caller may queue only a few hashes */
  async hash(password: string, caller: object): Promise<string> {
    const salt = randomBytes(16).toString('base64')
    return [scheme, salt, (await this.#derive(password, salt, caller)).toString('base64')].join('$')
  }

  /** An empty hash matches no password, but takes as long to check as a real one. */
  async matches(password: string, hash: string, caller: object): Promise<boolean> {
    const name = createHmac('sha256', this.#secret).update(`${hash}\0${password}`).digest('base64')
    const check = this.#checks.get(name) ?? this.#check(password, hash, caller)
    if (this.#checks.size > maxCacheEntries) this.#checks.clear()
    this.#checks.set(name, check)
    if (!(await check.catch(() => false))) this.#checks.delete(name)
    return await check
  }

  async #check(password: string, hash: string, caller: object): Promise<boolean> {
    if (isBcryptHash(hash))
      return await this.#enqueue(caller, () => this.#bcrypt.matches(password, hash))
    const [, salt = '', key = ''] = hash.split('$')
    const expected = Buffer.from(key, 'base64')
    const found = await this.#derive(password, salt, caller)
    return expected.length === keyBytes && timingSafeEqual(found, expected)
  }

  #derive(password: string, salt: string, caller: object): Promise<Buffer> {
    return this.#enqueue(caller, () => derive(password, salt, keyBytes))
  }

  #enqueue<T>(caller: object, hash: () => Promise<T>): Promise<T> {
    const own = this.#callers.filter((other) => other === caller).length
    if (own >= maxWaitingPerCaller || this.#callers.length >= maxWaiting) throw failures.tooMany()
    this.#callers.push(caller)
    const result = this.#last.then(hash).finally(() => this.#callers.shift())
    this.#last = result.catch(() => {})
    return result
  }
}
