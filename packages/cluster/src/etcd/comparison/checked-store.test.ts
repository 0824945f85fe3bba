import { Random } from '@quorate/protocol-api'
import {
  calls,
  compactionRequest,
  deleteRequest,
  encodeCall,
  leaseGrantRequest,
  leaseRevokeRequest,
  putRequest,
} from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { ChangedStateError } from '../../host/replay-check.ts'
import { CheckedStore } from './checked-store.ts'
import { keysHash } from './keys-hash.ts'

const put = (key: string, value: string, lease = 0n) =>
  encodeCall({ call: calls.put, request: putRequest.encode({ key, value, lease }) })

/** @param earlier the store of the last run, which has made the record */
function storeAfter(commands: readonly Uint8Array[], earlier?: CheckedStore): CheckedStore {
  const store = new CheckedStore({ name: 'mine' }, 'data')
  earlier?.confirm()
  store.begin(earlier?.nextRecord())
  for (const command of commands) store.apply(command)
  return store
}

test('the hash that follows the writes equals the hash of the whole store', () => {
  const random = new Random(1)
  const store = storeAfter([])
  store.confirm()
  const apply = (call: number, request: Uint8Array) => store.apply(encodeCall({ call, request }))
  for (let round = 0; round < 6; round++) {
    apply(calls.leaseGrant, leaseGrantRequest.encode({ ID: 1n, TTL: 60 }))
    for (let write = 0; write < 400; write++)
      store.apply(put(random.pick(['a', 'b']) + write, `${round}`, random.pick([0n, 1n])))
    if (random.bernoulli(0.5))
      apply(calls.compact, compactionRequest.encode({ revision: store.revision }))
    apply(calls.delete, deleteRequest.encode({ key: 'a', rangeEnd: random.pick(['a2', 'c']) }))
    if (random.bernoulli(0.5)) apply(calls.leaseRevoke, leaseRevokeRequest.encode({ ID: 1n }))
    if (round === 3) store.restore(store.snapshot())
    expect(store.nextRecord()?.hash).toBe(String(keysHash(store)))
  }
})

test('a replay must reach the recorded revision, with the same keys', () => {
  const log = [put('a', '1'), put('b', '2')]
  expect(() => storeAfter(log, storeAfter(log)).confirm()).not.toThrow()
  expect(() => storeAfter(log.toReversed(), storeAfter(log))).toThrow(ChangedStateError)
  const short = storeAfter(log.slice(0, 1), storeAfter(log))
  expect(short.nextRecord()).toBeUndefined()
  expect(() => short.confirm()).toThrow(ChangedStateError)
})

test('a node that was behind keeps its old record until its store has been compared', () => {
  const store = storeAfter([put('a', '1'), put('b', '2')], storeAfter([put('a', '1')]))
  expect(store.nextRecord()).toBeUndefined()
  store.confirm()
  expect(store.nextRecord()).toMatchObject({ at: 3 })
})

test('a snapshot is compared at the recorded revision, and accepted after it', () => {
  const restore = (log: Uint8Array[]) => {
    const store = storeAfter([], storeAfter([put('a', '1')]))
    store.restore(storeAfter(log).snapshot())
    store.confirm()
  }
  expect(() => restore([put('a', '1')])).not.toThrow()
  expect(() => restore([put('a', '1'), put('a', '2')])).not.toThrow()
  expect(() => restore([put('a', '2')])).toThrow(ChangedStateError)
})
