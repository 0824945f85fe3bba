import { calls } from '@quorate/state-machines/etcd/calls'
import {
  type Compare,
  compactionRequest,
  comparisons,
  type DeleteRequest,
  type DeleteResponse,
  deleteRequest,
  type KeyValue,
  leaseExpiry,
  leaseGrantRequest,
  leaseRevokeRequest,
  type Operation,
  type PutRequest,
  putRequest,
  type RangeRequest,
  type RangeResponse,
  sortOrders,
  type Transaction,
  transaction,
} from '@quorate/state-machines/etcd/messages'
import { deleteText, putText, rangeText, refusedText, transactionText } from './store-text.ts'

/** One change of one key. A deletion has no value. */
export interface KeyChange {
  readonly revision: number
  readonly key: string
  readonly value: string | undefined
}

/** The change that left a key in this state. */
export function changeOf({ key, value, version, modRevision }: KeyValue): KeyChange {
  return { revision: modRevision, key, value: version === 0 ? undefined : value }
}

/** A change, with everything that a watch can report about it. */
export interface PairChange extends KeyChange {
  /** A deletion has version 0. */
  readonly pair: KeyValue
  /** The key's previous state, if it existed. */
  readonly previous: KeyValue | undefined
}

type Keys = Pick<RangeRequest, 'key' | 'rangeEnd'>

/** An operation of the branch that a transaction takes, with nested comparisons resolved. */
interface Decided extends Partial<Operation> {
  readonly branch?: Branch
}
interface Branch {
  readonly succeeded: boolean
  readonly operations: readonly Decided[]
}

const absent = { createRevision: 0, modRevision: 0, version: 0, value: '', lease: 0n }
/** The fields that comparisons and sorting name, by their numbers in etcd's API. */
const comparedFields = ['version', 'createRevision', 'modRevision', 'value', 'lease'] as const
const sortedFields = ['key', 'version', 'createRevision', 'modRevision', 'value'] as const

/**
 * A reference model of etcd's API, applied to the committed log. It shares no code with the store:
 * its lists are never compacted or restored. It knows only the commands that simulated clients send.
 */
export class StoreModel {
  /** The time to live of each lease, in seconds. */
  readonly leases = new Map<bigint, number>()
  /** The keys that exist now. */
  readonly live = new Map<string, KeyValue>()
  clock = 0n
  /** Called when a lease expires. */
  onExpiry: ((lease: bigint) => void) | undefined = undefined
  /** The changes of each revision. An empty store has revision 1. */
  private readonly revisions: PairChange[][] = [[], []]
  private readonly byKey = new Map<string, KeyValue[]>()
  /** Each compaction, and the revision that the store had then. */
  private readonly compactions: { readonly to: number; readonly at: number }[] = []
  /** The changes of the command that is being applied. */
  private pending: PairChange[] = []

  get revision(): number {
    return this.revisions.length - 1
  }

  get compacted(): number {
    return this.compactions.at(-1)?.to ?? -1
  }

  /** Returns the revision up to which every replica that has reached `revision` has certainly compacted. */
  compactedBefore(revision: number): number {
    return this.compactions.findLast(({ at }) => at < revision)?.to ?? -1
  }

  /** The changes from one revision up to, but not including, another. */
  between(first: number, end: number): PairChange[] {
    return this.revisions.slice(first, end).flat()
  }

  /** The put that a read of one key at this revision must find, if any. */
  at(key: string, revision: number): KeyChange | undefined {
    const [pair] = this.within({ key, rangeEnd: '' }, revision)
    return pair && changeOf(pair)
  }

  /** Returns the expected result of a read at a revision. */
  range(request: RangeRequest, revision = Number.POSITIVE_INFINITY): RangeResponse {
    const found = this.within(request, revision)
    const isBetween = (value: number, min: number, max: number) =>
      value >= min && (max === 0 || value <= max)
    const field = sortedFields[request.sortTarget] ?? 'key'
    const sign = request.sortOrder === sortOrders.descending ? -1 : 1
    const wanted = (request.countOnly ? [] : found)
      .filter((pair) => isBetween(pair.modRevision, request.minModRevision, request.maxModRevision))
      .filter(({ createRevision }) =>
        isBetween(createRevision, request.minCreateRevision, request.maxCreateRevision),
      )
      .sort((left, right) => sign * order(left[field], right[field]))
    const kept = wanted.slice(0, request.limit || undefined)
    const kvs = request.keysOnly ? kept.map((pair) => ({ ...pair, value: '' })) : kept
    return { header: undefined, kvs, more: kept.length < wanted.length, count: found.length }
  }

  /** Applies a committed command. Returns a function that gives the expected response as text. */
  apply(command: Uint8Array): () => string {
    const answer = this.execute(command[0], command.subarray(1))
    this.finishRevision()
    return answer
  }

  private execute(call: number | undefined, request: Uint8Array): () => string {
    const doneIf = (isDone: boolean) => () => (isDone ? 'done' : refusedText)
    switch (call) {
      case calls.put: {
        const requestPut = putRequest.decode(request)
        return this.mayRun({ requestPut }) ? this.run({ requestPut }) : doneIf(false)
      }
      case calls.delete:
        return this.run({ requestDeleteRange: deleteRequest.decode(request) })
      case calls.transaction: {
        const branch = this.decide(transaction.decode(request))
        return this.mayRun({ branch }) ? this.run({ branch }) : doneIf(false)
      }
      case calls.compact:
        return doneIf(this.compact(compactionRequest.decode(request).revision))
      case calls.leaseGrant: {
        const { ID, TTL } = leaseGrantRequest.decode(request)
        const isNew = !this.leases.has(ID)
        if (isNew) this.leases.set(ID, TTL)
        return doneIf(isNew)
      }
      case calls.leaseRevoke:
        return doneIf(this.revoke(leaseRevokeRequest.decode(request).ID))
      case calls.leaseClock:
        this.clock = leaseExpiry.decode(request).clock
        return doneIf(true)
      case calls.leaseExpiry: {
        const { clock, leases } = leaseExpiry.decode(request)
        for (const lease of clock === this.clock ? leases : [])
          if (this.revoke(lease)) this.onExpiry?.(lease)
        return doneIf(true)
      }
      default:
        return doneIf(false)
    }
  }

  /** All comparisons, also those of nested transactions, see the store as it was before. */
  private decide({ compare, success, failure }: Transaction): Branch {
    const succeeded = compare.every((comparison) => this.holds(comparison))
    const operations = (succeeded ? success : failure).map((operation) =>
      operation.requestTxn ? { branch: this.decide(operation.requestTxn) } : operation,
    )
    return { succeeded, operations }
  }

  private holds(comparison: Compare): boolean {
    const field = comparedFields[comparison.target] ?? 'version'
    const found = this.within(comparison)
    if (found.length === 0 && field === 'value') return false
    return (found.length > 0 ? found : [absent]).every((pair) => {
      const sign = order(pair[field], comparison[field])
      if (comparison.result === comparisons.equal) return sign === 0
      if (comparison.result === comparisons.notEqual) return sign !== 0
      return comparison.result === comparisons.greater ? sign > 0 : sign < 0
    })
  }

  /** One invalid put fails the whole command. */
  private mayRun({ requestPut, branch }: Decided): boolean {
    if (!requestPut) return branch?.operations.every((inner) => this.mayRun(inner)) ?? true
    const { key, lease, ignoreValue, ignoreLease } = requestPut
    if ((ignoreValue || ignoreLease) && !this.live.has(key)) return false
    return lease === 0n || this.leases.has(lease)
  }

  private run({ requestPut, requestDeleteRange, requestRange, branch }: Decided): () => string {
    if (requestPut) {
      const prevKv = this.put(requestPut)
      return () => putText({ prevKv })
    }
    if (requestDeleteRange) {
      const response = this.delete(requestDeleteRange)
      return () => deleteText(response)
    }
    if (requestRange) {
      const response = this.range(requestRange)
      return () => rangeText(response)
    }
    const answers = branch?.operations.map((inner) => this.run(inner)) ?? []
    return () =>
      transactionText(
        branch?.succeeded ?? false,
        answers.map((answer) => answer()),
      )
  }

  private put(request: PutRequest): KeyValue | undefined {
    const { key, ignoreValue, ignoreLease } = request
    const previous = this.live.get(key)
    const modRevision = this.revision + 1
    this.change({
      key,
      createRevision: previous?.createRevision ?? modRevision,
      modRevision,
      version: (previous?.version ?? 0) + 1,
      value: previous && ignoreValue ? previous.value : request.value,
      lease: previous && ignoreLease ? previous.lease : request.lease,
    })
    return request.prevKv ? previous : undefined
  }

  private delete(request: DeleteRequest): DeleteResponse {
    const found = this.within(request)
    this.remove(found)
    return { header: undefined, deleted: found.length, prevKvs: request.prevKv ? found : [] }
  }

  private revoke(lease: bigint): boolean {
    if (!this.leases.delete(lease)) return false
    this.remove(byKey([...this.live.values()].filter((pair) => pair.lease === lease)))
    this.finishRevision()
    return true
  }

  private compact(to: number): boolean {
    if (to <= this.compacted || to > this.revision) return false
    this.compactions.push({ to, at: this.revision })
    return true
  }

  private remove(pairs: readonly KeyValue[]): void {
    for (const { key } of pairs) this.change({ ...absent, key, modRevision: this.revision + 1 })
  }

  private change(pair: KeyValue): void {
    const { key } = pair
    this.pending.push({ ...changeOf(pair), pair, previous: this.live.get(key) })
    const ofKey = this.byKey.get(key) ?? []
    ofKey.push(pair)
    this.byKey.set(key, ofKey)
    if (pair.version > 0) this.live.set(key, pair)
    else this.live.delete(key)
  }

  private finishRevision(): void {
    if (this.pending.length === 0) return
    this.revisions.push(this.pending)
    this.pending = []
  }

  /** The keys of a range that exist at a revision, in order. */
  private within({ key, rangeEnd }: Keys, revision = Number.POSITIVE_INFINITY): KeyValue[] {
    const known = revision > this.revision ? this.live : this.byKey
    const isWithin = (other: string) => other >= key && (rangeEnd === '\0' || other < rangeEnd)
    const keys = rangeEnd === '' ? [key] : [...known.keys()].filter(isWithin)
    const pairs = keys.flatMap(
      (one) => this.byKey.get(one)?.findLast(({ modRevision }) => modRevision <= revision) ?? [],
    )
    return byKey(pairs.filter(({ version }) => version > 0))
  }
}

function byKey(pairs: KeyValue[]): KeyValue[] {
  return pairs.sort((left, right) => order(left.key, right.key))
}

function order<T extends string | number | bigint>(left: T, right: T): number {
  return left < right ? -1 : Number(left > right)
}
