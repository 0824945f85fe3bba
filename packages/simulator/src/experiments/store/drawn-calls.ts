import type { Random } from '@quorate/primitives/random'
import type {
  Compare,
  DeleteRequest,
  Operation,
  PutRequest,
  RangeRequest,
  Transaction,
} from '@quorate/state-machines/etcd/messages'

/** A client's view of the store, which it uses to generate requests that are likely to matter. */
export interface ClientKnowledge {
  readonly keys: readonly string[]
  /** A revision near the latest one. */
  revision(): number
  /** A lease that was granted to it, and may have ended since; 0 for none. */
  lease(): bigint
  /** Returns a value that has not been written yet. */
  value(): string
}

/** Draws requests that use every option of etcd's key-value API. */
export class DrawnCalls {
  readonly #random: Random
  readonly #client: ClientKnowledge
  #lastValue = ''

  constructor(random: Random, client: ClientKnowledge) {
    this.#random = random
    this.#client = client
  }

  put(key = this.#key()): Partial<PutRequest> {
    const random = this.#random
    const ignoreValue = random.bernoulli(0.1)
    const ignoreLease = random.bernoulli(0.1)
    if (!ignoreValue) this.#lastValue = this.#client.value()
    const lease = !ignoreLease && random.bernoulli(0.5) ? this.#client.lease() : 0n
    const value = ignoreValue ? '' : this.#lastValue
    return { key, value, lease, ignoreValue, ignoreLease, prevKv: random.bernoulli(0.5) }
  }

  delete(): Partial<DeleteRequest> {
    return { ...this.#keys(0.3), prevKv: this.#random.bernoulli(0.5) }
  }

  range(): Partial<RangeRequest> {
    const random = this.#random
    const bound = () => (random.bernoulli(0.1) ? this.#client.revision() : 0)
    return {
      ...this.#keys(0.8),
      limit: random.pick([0, 0, 1, 2]),
      sortOrder: random.pick([0, 0, 1, 2]),
      sortTarget: random.bernoulli(0.6) ? 0 : random.below(5),
      keysOnly: random.bernoulli(0.1),
      countOnly: random.bernoulli(0.1),
      minModRevision: bound(),
      maxModRevision: bound(),
      minCreateRevision: bound(),
      maxCreateRevision: bound(),
    }
  }

  /** @param keys those that it may change: no key may be changed twice in one branch */
  transaction(keys = this.#client.keys): Transaction {
    const compare = Array.from({ length: this.#random.pick([0, 1, 1, 2]) }, () => this.#compare())
    return { compare, success: this.#branch(keys), failure: this.#branch(keys) }
  }

  #branch(keys: readonly string[]): Operation[] {
    const random = this.#random
    const free = [...keys]
    random.shuffle(free)
    const operations = free.splice(0, random.below(4)).map((key): Partial<Operation> => {
      const kind = random.pick(['put', 'put', 'delete', 'range', 'transaction'] as const)
      if (kind === 'put') return { requestPut: this.put(key) as PutRequest }
      if (kind === 'delete') return { requestDeleteRange: { key, rangeEnd: '', prevKv: true } }
      if (kind === 'range' || keys.length === 1)
        return { requestRange: this.range() as RangeRequest }
      return { requestTxn: this.transaction([key]) }
    })
    return operations as Operation[]
  }

  #compare(): Compare {
    const random = this.#random
    const revision = random.bernoulli(0.3) ? 0 : this.#client.revision()
    const operands = [
      { version: random.below(4) },
      { createRevision: revision },
      { modRevision: revision },
      { value: this.#lastValue },
      { lease: this.#client.lease() },
    ]
    const target = random.below(operands.length)
    return { ...this.#keys(0.2), target, result: random.below(4), ...operands[target] } as Compare
  }

  /** One key, or with this probability a range of them. A range never reaches the lock's keys. */
  #keys(rangeShare: number): Pick<RangeRequest, 'key' | 'rangeEnd'> {
    const [key = '', other = ''] = [this.#key(), this.#key()].sort()
    if (!this.#random.bernoulli(rangeShare)) return { key: this.#key(), rangeEnd: '' }
    return { key, rangeEnd: other > key ? other : 'l' }
  }

  #key(): string {
    return this.#random.pick(this.#client.keys)
  }
}
