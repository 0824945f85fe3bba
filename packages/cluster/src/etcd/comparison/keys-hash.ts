import { crc32 } from 'node:zlib'
import { type EtcdStore, keyValue } from '@quorate/state-machines/etcd'
import type { Change } from '@quorate/state-machines/etcd/change'
import type { FinalState } from '../../storage/final-state-file.ts'

// Unlike the hash in store-hash.ts, this one is a sum over the current keys, so a write updates it without reading the
// rest of the store. Nodes keep it on disk, so its definition must not change.

const modulus = 2 ** 48

/** The hash of a store's keys, with their values, revisions and leases. */
export function keysHash({ history }: EtcdStore): number {
  let sum = 0
  for (const change of history.latestFrom('', 'live')) sum = (sum + checksumOf(change)) % modulus
  return sum
}

/** The same, from the hash at an earlier revision. No compaction may have passed that revision. */
export function updatedKeysHash({ history }: EtcdStore, hash: number, revision: number): number {
  let sum = hash
  for (const change of history.from(revision + 1))
    sum = (sum + modulus + checksumOf(change) - checksumOf(history.before(change))) % modulus
  return sum
}

export function hasState(store: EtcdStore, { at, hash }: FinalState): boolean {
  return store.revision === at && String(keysHash(store)) === hash
}

function checksumOf(change: Change | undefined): number {
  return change?.version ? crc32(keyValue.encode(change)) : 0
}
