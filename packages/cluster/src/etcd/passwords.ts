import { createHmac, randomBytes, scrypt, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { failures } from '../wire/method.ts'

const derive = promisify<string, string, number, Buffer>(scrypt)
/** The name includes the cost: N = 16384, r = 8, p = 1, which are the defaults of Node.js. */
const scheme = 'scrypt-14-8-1'
const keyBytes = 32
const maxWaiting = 64
const maxWaitingPerCaller = 8
const maxRemembered = 1_000

/**
 * Hashes and verifies passwords with scrypt. It runs one hash at a time, because fsync needs the same
 * thread pool.
 */
export class Passwords {
  readonly #secret = randomBytes(32)
  /** A cache of successful and running checks, so that a client can send its password with every request. */
  readonly #checks = new Map<string, Promise<boolean>>()
  readonly #owners: object[] = []
  #last: Promise<unknown> = Promise.resolve()

  /** @param owner the caller; each may queue only a few hashes */
  async hash(password: string, owner: object): Promise<string> {
    const salt = randomBytes(16).toString('base64')
    return [scheme, salt, (await this.#derive(password, salt, owner)).toString('base64')].join('$')
  }

  /** No password matches an empty hash, and finding that out takes just as long. */
  async matches(password: string, hash: string, owner: object): Promise<boolean> {
    const name = createHmac('sha256', this.#secret).update(`${hash}\0${password}`).digest('base64')
    const check = this.#checks.get(name) ?? this.#check(password, hash, owner)
    if (this.#checks.size > maxRemembered) this.#checks.clear()
    this.#checks.set(name, check)
    if (!(await check.catch(() => false))) this.#checks.delete(name)
    return await check
  }

  async #check(password: string, hash: string, owner: object): Promise<boolean> {
    const [, salt = '', key = ''] = hash.split('$')
    const expected = Buffer.from(key, 'base64')
    const found = await this.#derive(password, salt, owner)
    return expected.length === keyBytes && timingSafeEqual(found, expected)
  }

  #derive(password: string, salt: string, owner: object): Promise<Buffer> {
    const own = this.#owners.filter((other) => other === owner).length
    if (own >= maxWaitingPerCaller || this.#owners.length >= maxWaiting) throw failures.tooMany()
    this.#owners.push(owner)
    const derived = this.#last
      .then(() => derive(password, salt, keyBytes))
      .finally(() => this.#owners.shift())
    this.#last = derived.catch(() => {})
    return derived
  }
}
