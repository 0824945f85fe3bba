import { expect, test } from 'vitest'
import { accountActions, accountChange } from './accounts.ts'
import { calls, encodeCall } from './calls.ts'
import { largeDeletionIn } from './large-deletion.ts'
import {
  deleteRequest,
  leaseExpiry,
  leaseGrantRequest,
  leaseRevokeRequest,
  putRequest,
} from './messages.ts'
import { EtcdStore } from './store.ts'

test('a deletion that the store will refuse is not prepared', () => {
  const store = new EtcdStore()
  const run = (call: number, request: Uint8Array) => store.apply(encodeCall({ call, request }))
  run(calls.leaseGrant, leaseGrantRequest.encode({ ID: 7n, TTL: 60 }))
  for (let i = 0; i < 20_000; i += 1)
    run(calls.put, putRequest.encode({ key: `k${i}`, value: 'x'.repeat(100), lease: 7n }))
  run(calls.accounts, accountChange.encode({ action: accountActions.addUser, user: 'nobody' }))
  run(calls.accounts, accountChange.encode({ action: accountActions.secure, passwordHash: 'x' }))
  const isPrepared = (call: number, request: Uint8Array, user?: string) =>
    largeDeletionIn(store, encodeCall({ call, request, user })) !== undefined

  for (const [call, request] of [
    [calls.delete, deleteRequest.encode({ key: 'k', rangeEnd: 'l' })],
    [calls.leaseRevoke, leaseRevokeRequest.encode({ ID: 7n })],
  ] as const) {
    const users = ['root', 'nobody', 'unknown', '']
    expect(users.filter((user) => isPrepared(call, request, user))).toEqual(['root'])
  }
  expect(isPrepared(calls.delete, deleteRequest.encode({ key: '', rangeEnd: 'l' }))).toBe(false)
  const expiryBy = (clock: bigint) => leaseExpiry.encode({ clock, leases: [7n] })
  expect(isPrepared(calls.leaseExpiry, expiryBy(store.leaseClock))).toBe(true)
  expect(isPrepared(calls.leaseExpiry, expiryBy(store.leaseClock + 1n))).toBe(false)
})
