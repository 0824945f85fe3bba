import { hash } from 'node:crypto'
import { base64 } from './http-client.ts'

/** At most six, because etcd's sort is stable only for lists this short. */
const keys = ['a', 'a\0', 'ab', 'b', 'c', '\xff']
const ends = ['\0', 'a', 'b', 'bb', 'd']

export type RandomCall = readonly [route: string, request: object]

/** Generates valid and invalid requests for the JSON gateway, over so few keys that they often collide. */
export class RandomCalls {
  readonly #seed: number
  #draws = 0
  /** The store's latest revision. Random revisions are chosen near it. */
  revision = 1

  constructor(seed: number) {
    this.#seed = seed
  }

  ofStore(): RandomCall {
    const lease = { ID: this.#lease() }
    const calls: [weight: number, ...RandomCall][] = [
      [25, 'kv/put', this.#put()],
      [25, 'kv/range', this.#range()],
      [5, 'kv/deleterange', this.#deletion()],
      [30, 'kv/txn', this.#transaction(2)],
      [1, 'kv/compaction', { revision: this.#revision(), physical: true }],
      [5, 'lease/grant', { ...lease, TTL: this.one(3_600, 7_200, 3_600, 1e10) }],
      [2, 'lease/revoke', lease],
      [2, 'lease/keepalive', lease],
      [3, 'lease/timetolive', { ...lease, keys: this.#flag(0.7) }],
      [1, 'lease/leases', {}],
    ]
    const [, ...call] = this.#among(
      calls.flatMap((entry) => Array.from({ length: entry[0] }, () => entry)),
    )
    return call
  }

  ofAccounts(): RandomCall {
    const name = this.one('reader', 'writer')
    const role = this.one('one', 'two')
    const [key = '', end = ''] = this.one(['a', 'b'], ['b', 'd'], ['ab', ''], ['c', ''])
    const range = { key: base64(key), range_end: base64(end) }
    const grant: RandomCall = [
      'auth/role/grant',
      { name: role, perm: { ...range, permType: this.one('READ', 'WRITE', 'READWRITE') } },
    ]
    return this.one<RandomCall>(
      grant,
      grant,
      grant,
      ['auth/user/add', { name: this.one('other', ''), options: { no_password: true } }],
      ['auth/user/delete', { name: this.one('other', 'root') }],
      ['auth/user/get', { name: this.one(name, 'other') }],
      ['auth/user/list', {}],
      ['auth/user/grant', { user: name, role }],
      ['auth/user/grant', { user: this.one(name, 'other'), role }],
      ['auth/user/revoke', this.one({ name, role }, { name: 'root', role: 'root' })],
      ['auth/role/add', { name: this.one(role, role, '') }],
      ['auth/role/delete', { role: this.one('two', 'root', 'none') }],
      ['auth/role/get', { role }],
      ['auth/role/list', {}],
      ['auth/role/revoke', { role, ...range }],
    )
  }

  /** A read or a write that only permissions can make fail. */
  ofUser(): RandomCall {
    const range = {
      key: base64(this.one('a', 'ab', 'b')),
      range_end: this.#maybe(0.4, base64(this.one('bb', 'd', 'e'))),
    }
    const request = { ...range, prev_kv: this.#flag(0.3) }
    return this.one<RandomCall>(
      ['kv/put', request],
      ['kv/range', range],
      ['kv/deleterange', request],
      [
        'kv/txn',
        { compare: this.#some(1, () => range), failure: [{ request_delete_range: request }] },
      ],
    )
  }

  watch() {
    return {
      ...this.#keys(),
      start_revision: this.#maybe(0.5, Math.max(1, this.#revision())),
      prev_kv: this.#flag(0.5),
      filters: this.#maybe(0.3, [this.one('NOPUT', 'NODELETE')]),
    }
  }

  one<T>(...choices: T[]): T {
    return this.#among(choices)
  }

  #below(bound: number): number {
    this.#draws += 1
    return hash('sha1', `${this.#seed} ${this.#draws}`, 'buffer').readUInt32BE() % bound
  }

  #among<T>(choices: readonly T[]): T {
    return choices[this.#below(choices.length)] as T
  }

  #put(): object {
    return {
      key: this.#keys().key,
      value: this.#value(),
      lease: this.#maybe(0.2, this.#lease()),
      prev_kv: this.#flag(0.4),
      ignore_value: this.#flag(0.05),
      ignore_lease: this.#flag(0.05),
    }
  }

  #range(): object {
    const bounds = ['min_mod', 'max_mod', 'min_create', 'max_create'].map((name) => [
      `${name}_revision`,
      this.#maybe(0.08, this.#revision()),
    ])
    const order = this.#maybe(0.4, this.one('ASCEND', 'DESCEND'))
    const limit = this.#maybe(0.3, this.one(-1, 1, 2, 3))
    return {
      ...this.#keys(),
      ...Object.fromEntries(bounds),
      limit,
      revision: this.#maybe(0.25, this.#revision()),
      sort_order: order,
      // Without an order, etcd truncates the list before it sorts it.
      sort_target: limit && !order ? 'KEY' : this.one('KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE'),
      serializable: this.#flag(0.3),
      keys_only: this.#flag(0.15),
      count_only: this.#flag(0.1),
    }
  }

  #deletion(): object {
    return { ...this.#keys(), prev_kv: this.#flag(0.5) }
  }

  #transaction(depth: number): object {
    const operation = () =>
      depth > 0 && this.#flag(0.15)
        ? { request_txn: this.#transaction(depth - 1) }
        : this.one<object>(
            { request_put: this.#put() },
            { request_put: this.#put() },
            { request_range: this.#range() },
            { request_range: this.#range() },
            { request_delete_range: this.#deletion() },
          )
    return {
      compare: this.#some(2, () => this.#comparison()),
      success: this.#some(3, operation),
      failure: this.#some(2, operation),
    }
  }

  #comparison(): object {
    return {
      ...this.#keys(),
      result: this.one('EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'),
      ...this.one<object>(
        { target: 'VERSION', version: this.#below(3) },
        { target: 'CREATE', create_revision: this.one(0, this.#revision()) },
        { target: 'MOD', mod_revision: this.#revision() },
        { target: 'VALUE', value: this.#value() },
        { target: 'LEASE', lease: this.one('0', this.#lease()) },
      ),
    }
  }

  #keys() {
    return {
      key: this.#maybe(0.99, base64(this.one(...keys))),
      range_end: this.#maybe(0.5, base64(this.one(...ends))),
    }
  }

  #value(): string {
    return base64(this.one('', '', 'x', 'y', '\x80\0', 'long'.repeat(600)))
  }

  #lease(): string {
    return this.one('1', '2', '9223372036854775807')
  }

  #revision(): number {
    return Math.max(0, this.revision + 1 - this.#below(15))
  }

  #some<T>(most: number, draw: () => T): T[] {
    return Array.from({ length: this.#below(most + 1) }, draw)
  }

  #flag(probability: number): true | undefined {
    return this.#maybe(probability, true)
  }

  #maybe<T>(probability: number, value: T): T | undefined {
    return this.#below(100) < 100 * probability ? value : undefined
  }
}
