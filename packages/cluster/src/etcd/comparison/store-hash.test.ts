import { encodeCommand } from '@quorate/state-machines'
import {
  accountActions,
  accountChange,
  alarmRequest,
  calls,
  compactionRequest,
  deleteRequest,
  EtcdStore,
  encodeCall,
  inheritedCommand,
  leaseGrantRequest,
  memberAttributes,
  putRequest,
} from '@quorate/state-machines/etcd'
import { comparedState, comparisonMarker } from '@quorate/state-machines/etcd/compared-state'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { expect, test } from 'vitest'
import { hashing } from './store-hash.ts'

const command = (call: number, request: Uint8Array) => encodeCall({ call, request })
const put = (key: string, value = 'x'.repeat(200), lease = 0n) =>
  command(calls.put, putRequest.encode({ key, value, lease }))
const grant = (id: bigint, seconds = 60) =>
  command(calls.leaseGrant, leaseGrantRequest.encode({ ID: id, TTL: seconds }))
const compact = (revision: number) => command(calls.compact, compactionRequest.encode({ revision }))
const addUser = (user: string) =>
  command(calls.accounts, accountChange.encode({ action: accountActions.addUser, user }))
const hashOf = (store: EtcdStore) => withoutPauses(hashing(comparedState(store)))

function after(commands: readonly Uint8Array[], store = new EtcdStore()): EtcdStore {
  for (const each of commands) store.apply(each)
  return store
}

const puts = Array.from({ length: 1_500 }, (_, index) => put(`k${index % 600}`))
const log = [
  ...['c', 'a', 'b', 'a'].map((key) =>
    inheritedCommand(encodeCommand({ kind: 'put', key, value: key })),
  ),
  grant(9n),
  grant(3n),
  addUser('zoe'),
  addUser('amy'),
  ...puts,
  put('leased', '', 9n),
  compact(700),
  command(calls.delete, deleteRequest.encode({ key: 'k', rangeEnd: 'l' })),
  put('k1'),
  compact(1_503),
  put('k2'),
]

test('the hash does not depend on where a member restored a snapshot, or on what it has freed', () => {
  const expected = hashOf(after(log))
  for (const index of [1, 3, 6, 8, 900, -5, -4, -3, -2, -1, log.length]) {
    const earlier = after(log.slice(0, index))
    // An earlier comparison must change nothing either.
    hashOf(earlier)
    const restored = new EtcdStore()
    restored.restore(earlier.snapshot())
    for (const store of [earlier, restored]) {
      after(log.slice(index), store)
      do expect(hashOf(store), `from entry ${index}`).toBe(expected)
      while (store.history.clear())
    }
  }
})

test('the hash is that of the state at the capture, whatever is applied between its steps', () => {
  const store = after(log.slice(0, 1_000))
  const expected = hashOf(store)
  const steps = hashing(comparedState(store))
  expect(steps.next().done).toBe(false)
  after([...log.slice(1_000), grant(5n), addUser('bob')], store)
  while (store.history.clear());
  expect(withoutPauses(steps)).toBe(expected)
})

test('every difference that a client can see changes the hash', () => {
  const variants = [
    [],
    [put('a', '1')],
    [put('a', '2')],
    [put('a', '2'), put('a', '3')],
    [put('a', '1'), put('a', '3')],
    [put('a', '1'), compact(2)],
    [grant(1n)],
    [grant(2n)],
    [grant(1n, 61)],
    [grant(1n), put('a', '1')],
    [grant(1n), put('a', '1', 1n)],
    [addUser('amy')],
    [addUser('bob')],
    [command(calls.alarm, alarmRequest.encode({ action: 1, memberID: 1n, alarm: 1 }))],
    [command(calls.publish, memberAttributes.encode({ ID: 1n, name: 'one' }))],
  ]
  expect(new Set(variants.map((commands) => hashOf(after(commands)))).size).toBe(variants.length)
})

test('a marker changes nothing, and the hash stays the same from release to release', () => {
  expect(after([...log, comparisonMarker(5n)]).snapshot()).toEqual(after(log).snapshot())
  // Members of two releases that hash differently would raise a false alarm. Rename the peer calls instead.
  expect(hashOf(after(log))).toMatchInlineSnapshot(
    `"5da86e98e1ba8f635209229c6110568a2a512c1b5338a2145a6fc4c9b922cf86"`,
  )
})
