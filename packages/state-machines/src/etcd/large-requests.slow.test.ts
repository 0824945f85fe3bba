import fc from 'fast-check'
import { expect, test } from 'vitest'
import { joinPieces, withoutPauses } from '../pieces.ts'
import { calls, encodeCall } from './calls.ts'
import { encodingInSteps } from './encoding-in-steps.ts'
import { isWithin } from './key-range.ts'
import {
  compactionRequest,
  deleteRequest,
  type KeyValue,
  leaseGrantRequest,
  leaseRevokeRequest,
  putRequest,
  rangeRequest,
  rangeResponse,
  transaction,
  transactionResponse,
} from './messages.ts'
import { byteString, type Message } from './protobuf.ts'
import { SortedSelection } from './sorted-selection.ts'
import { EtcdStore, latestClusterVersion } from './store.ts'
import { nextEvents } from './watch.ts'

const none = Number.POSITIVE_INFINITY
const limits = {
  maxKeys: none,
  maxLeaseKeys: none,
  maxResponseBytes: none,
  tooManyKeys: 'keys',
  tooLarge: 'bytes',
}
const keyOf = (number: number) => `k${String(number).padStart(5, '0')}`
const all = { key: 'k', rangeEnd: 'l' }

function run(store: EtcdStore, call: number, type: Message<unknown>, request: object) {
  return store.apply(encodeCall({ call, request: type.encode(request) }))
}

/** Every third key has the lease 7, and every seventh was deleted. */
function filledStore(keys: number): EtcdStore {
  const store = new EtcdStore()
  store.clusterVersion = latestClusterVersion
  run(store, calls.leaseGrant, leaseGrantRequest, { ID: 7n, TTL: 60 })
  for (let index = 0; index < keys; index += 1) {
    const number = (index * 7_919) % keys
    run(store, calls.put, putRequest, {
      key: keyOf(number),
      value: `${number % 50}`,
      lease: number % 3 === 0 ? 7n : 0n,
    })
    if (number % 7 === 0) run(store, calls.delete, deleteRequest, { key: keyOf(number) })
  }
  return store
}

function copyOf(snapshot: Uint8Array): EtcdStore {
  const store = new EtcdStore()
  store.restore(snapshot)
  return store
}

test('deleting in bulk leaves the same store as deleting key by key', () => {
  const snapshot = filledStore(1_500).snapshot()
  const deletion = fc.record({
    key: fc.nat(1_000).map(keyOf),
    rangeEnd: fc.oneof(fc.nat(2_000).map(keyOf), fc.constant('\0')),
    prevKv: fc.boolean(),
  })
  const steps = fc.array(fc.oneof(deletion, fc.constant('revoke' as const)), {
    minLength: 1,
    maxLength: 3,
  })
  const outcomeOf = (store: EtcdStore, requests: readonly (object | 'revoke')[]) => {
    const results = requests.map((request, index) => {
      const result =
        request === 'revoke'
          ? run(store, calls.leaseRevoke, leaseRevokeRequest, { ID: 7n })
          : run(store, calls.delete, deleteRequest, request)
      run(store, calls.put, putRequest, { key: keyOf(500 * index + 100) })
      return byteString(result)
    })
    const { history, leases } = store
    const indexes = [history.live, history.deleted].map((index) =>
      [...index.from('')].map(([key]) => `${key}:${index.get(key)}`).join(),
    )
    return {
      results,
      indexes,
      snapshot: byteString(store.snapshot()),
      leased: leases.get(7n)?.keys.size,
      bytes: store.sizeBytes,
    }
  }
  fc.assert(
    fc.property(steps, (requests) => {
      const keyByKey = copyOf(snapshot)
      keyByKey.history.suitsBulkDeletion = () => false
      expect(outcomeOf(copyOf(snapshot), requests)).toEqual(outcomeOf(keyByKey, requests))
    }),
    { numRuns: 8, examples: [[['revoke', all]], [[all, all]]] as never },
  )
})

test('a watch gets the events of a bulk deletion in its range, and no others', () => {
  const store = new EtcdStore()
  for (let key = 0; key < 12_000; key += 1) store.write(keyOf(key), '')
  run(store, calls.put, putRequest, { key: 'z' })
  run(store, calls.delete, deleteRequest, all)
  for (const [range, count] of [
    [{ start: 'k1', end: undefined }, 2_000],
    [{ start: 'a', end: 'b' }, 0],
  ] as const) {
    const cursor = { range, next: 3 }
    const events = nextEvents(store.history, cursor) as { kv: KeyValue }[]
    expect(events.filter(({ kv }) => isWithin(kv.key, range))).toHaveLength(count)
    expect([events.length, cursor.next]).toEqual([count, 4])
  }
})

test.each([
  {},
  { limit: 1_200 },
  { countOnly: true },
  { keysOnly: true },
  { sortOrder: 2, limit: 1 },
  { sortOrder: 1, sortTarget: 4 },
])(
  'a range with %o sees one revision, although the store is changed and compacted in its pauses',
  (options) => {
    const store = filledStore(2_500)
    const request = rangeRequest.decode(rangeRequest.encode({ ...all, ...options }))
    const expected = { ...store.range(request, undefined), header: { revision: store.revision } }
    const reading = store.beginRead({ requestRange: request }, undefined, limits).range(request)
    let step = reading.next()
    for (let pause = 0; !step.done; pause += 1, step = reading.next()) {
      run(store, calls.delete, deleteRequest, {
        key: keyOf(1_100 + 300 * pause),
        rangeEnd: keyOf(1_390 + 300 * pause),
      })
      for (const key of [keyOf(2_400), `${keyOf(2_300)}-${pause}`])
        run(store, calls.put, putRequest, { key })
      run(store, calls.compact, compactionRequest, { revision: store.revision })
      while (store.history.clear());
    }
    expect(byteString(rangeResponse.encode(step.value))).toBe(
      byteString(rangeResponse.encode(expected)),
    )
  },
)

test('encoding in steps gives the same bytes as encoding at once', () => {
  const store = filledStore(2_500)
  const read = { requestRange: all }
  const requestTxn = transaction.decode(
    transaction.encode({
      success: [read, { requestTxn: { success: [read] } }, { requestRange: { key: 'a' } }],
    } as never),
  )
  const response = withoutPauses(
    store.beginRead({ requestTxn }, undefined, limits).transaction(requestTxn),
  )
  const bytes = joinPieces(withoutPauses(encodingInSteps(transactionResponse, response)).pieces)
  // Decoded pairs are plain objects, which take the general path of the encoder.
  for (const content of [response, transactionResponse.decode(bytes)])
    expect(byteString(bytes)).toBe(byteString(transactionResponse.encode(content)))
})

test('a selection equals the beginning of a stable sort', () => {
  const order = (left: number, right: number) => (left % 97) - (right % 97)
  fc.assert(
    fc.property(fc.nat(4_000), fc.constantFrom(1, 512, 513, 2_000, none), (length, limit) => {
      const items = Array.from({ length }, (_, index) => index)
      const selection = new SortedSelection(order, limit)
      for (const item of items) selection.add(item)
      expect(withoutPauses(selection.finishing()).join()).toBe(
        items.sort(order).slice(0, limit).join(),
      )
    }),
    { numRuns: 20 },
  )
})

test.each([
  ['deletion', encodeCall({ call: calls.delete, request: deleteRequest.encode(all) })],
  [
    'revocation',
    encodeCall({ call: calls.leaseRevoke, request: leaseRevokeRequest.encode({ ID: 7n }) }),
  ],
])('a large %s is prepared in steps that nobody sees, and leaves the same store', (_, command) => {
  const snapshot = filledStore(75_000).snapshot()
  const [prepared, plain, abandoned] = [copyOf(snapshot), copyOf(snapshot), copyOf(snapshot)]
  let steps = 0
  while (!prepared.prepare(command)) steps += 1
  expect(steps).toBeGreaterThan(5)
  expect(Buffer.compare(prepared.snapshot(), snapshot)).toBe(0)
  // The command may turn out to be a retry, which is not applied.
  abandoned.prepare(command)
  const extra = { key: 'k0', value: 'new', lease: 7n }
  const expected = copyOf(snapshot)
  for (const store of [abandoned, expected]) run(store, calls.put, putRequest, extra)
  const after = (store: EtcdStore) => {
    const result = store.apply(command)
    run(store, calls.put, putRequest, { key: 'z' })
    run(store, calls.compact, compactionRequest, { revision: store.revision })
    return Buffer.concat([result, store.snapshot()])
  }
  expect(after(prepared).equals(after(plain))).toBe(true)
  expect(after(abandoned).equals(after(expected))).toBe(true)
})
