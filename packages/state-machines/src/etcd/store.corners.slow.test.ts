import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeAnswer } from './answer.ts'
import { calls, encodeCall } from './calls.ts'
import { maxKeysPerRequest } from './cost.ts'
import { LeaseClock } from './lease-clock.ts'
import {
  comparisonTargets,
  deleteRequest,
  keyValue,
  leaseExpiry,
  leaseGrantRequest,
  putRequest,
  rangeRequest,
  rangeResponse,
  transaction,
} from './messages.ts'
import { byteString, type Message } from './protobuf.ts'
import { EtcdStore } from './store.ts'
import { nextEvents } from './watch.ts'

function run(store: EtcdStore, call: number, type: Message<unknown>, request: object) {
  return decodeAnswer(store.apply(encodeCall({ call, request: type.encode(request) }))).body
}

test('a request that touches too many keys is rejected, but the same range can be paginated', () => {
  const store = new EtcdStore()
  for (let key = 0; key <= maxKeysPerRequest; key += 1) store.write(String(1e6 + key), '')
  run(store, calls.put, putRequest, { key: 'last' })
  const all = { key: '1', rangeEnd: '2' }
  const success = [{ requestPut: { key: 'new' } }, { requestDeleteRange: all }]
  expect(byteString(run(store, calls.transaction, transaction, { success }))).toContain(
    'more than 100000 keys',
  )
  expect(store.valueOf('new')).toBeUndefined()
  run(store, calls.delete, deleteRequest, { key: '1000007' })
  const page = rangeResponse.decode(
    run(store, calls.range, rangeRequest, { ...all, limit: 2, revision: 2 }),
  )
  expect(page).toMatchObject({ count: maxKeysPerRequest + 1, more: true })
})

test('a transaction cannot inflate its response by repeatedly reading its own put', () => {
  const reads = Array.from({ length: 100 }, () => ({ requestRange: { key: 'a' } }))
  const success = [{ requestPut: { key: 'a', value: 'x'.repeat(400_000) } }, ...reads]
  expect(byteString(run(new EtcdStore(), calls.transaction, transaction, { success }))).toContain(
    'more than 32 MiB',
  )
})

test('comparing long values and skipping old versions count as work', () => {
  const store = new EtcdStore()
  const value = 'x'.repeat(20_000)
  for (let key = 0; key < 100; key += 1) store.write(`long ${key}`, value)
  for (let version = 0; version < 5_000; version += 1)
    run(store, calls.put, putRequest, { key: 'hot' })
  const comparison = { key: 'l', rangeEnd: 'm', target: comparisonTargets.value, value }
  const oldRead = { requestRange: { key: 'hot', revision: 2 } }
  const refused = (times: number) =>
    [{ compare: Array(times).fill(comparison) }, { success: Array(times).fill(oldRead) }].map(
      (request) =>
        byteString(run(store, calls.transaction, transaction, request)).includes(
          'more than 100000 keys',
        ),
    )
  expect([refused(1), refused(100)]).toEqual([
    [false, false],
    [true, true],
  ])
})

test('an expired lease is not renewed, and only the latest clock can revoke it', () => {
  const store = new EtcdStore()
  const clock = new LeaseClock()
  run(store, calls.leaseGrant, leaseGrantRequest, { ID: 7n, TTL: 2 })
  expect(clock.renew(store.leases.get(7n), 5_000)).toBe(2)
  expect([6_999, 7_000].map((nowMs) => clock.expired(store.leases, nowMs))).toEqual([[], [7n]])
  expect(clock.renew(store.leases.get(7n), 7_000)).toBe(0)
  run(store, calls.leaseClock, leaseExpiry, { clock: 2n })
  for (const id of [1n, 2n]) {
    run(store, calls.leaseExpiry, leaseExpiry, { clock: id, leases: [7n] })
    expect(store.leases.has(7n)).toBe(id === 1n)
  }
})

test('no command makes the store throw, or differ from one that was restored from its snapshot', () => {
  const bytes = fc.array(fc.oneof(fc.nat(6), fc.constantFrom(8, 10, 16, 18, 24, 26), fc.nat(255)), {
    maxLength: 6,
  })
  const command = fc
    .tuple(fc.integer({ min: calls.range, max: 33 }), bytes)
    .map((parts) => Uint8Array.from(parts.flat()))
  const store = new EtcdStore()
  for (const one of fc.sample(command, 1_000)) {
    const twin = new EtcdStore()
    twin.restore(store.snapshot())
    expect(byteString(twin.apply(one))).toBe(byteString(store.apply(one)))
  }
})

test('the previous value of an event is that of the revision before, as in etcd', () => {
  const store = new EtcdStore()
  run(store, calls.put, putRequest, { key: 'a', value: 'old' })
  const success = [
    { requestPut: { key: 'a', value: 'new' } },
    { requestDeleteRange: { key: 'a', rangeEnd: '\0' } },
  ]
  run(store, calls.transaction, transaction, { success })
  const events = nextEvents(store.history, {
    range: { start: 'a', end: 'b' },
    next: 3,
    prevKv: true,
  })
  expect(events).toMatchObject([{ prevKv: { value: 'old' } }, { prevKv: { value: 'old' } }])
})

test('numbers of any size round-trip', () => {
  fc.assert(
    fc.property(
      fc.bigInt(-(1n << 63n), (1n << 63n) - 1n),
      fc.maxSafeInteger(),
      (lease, version) => {
        expect(keyValue.decode(keyValue.encode({ lease, version }))).toMatchObject({
          lease,
          version,
        })
      },
    ),
  )
})
