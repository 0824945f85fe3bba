import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import type { ComparedState } from '@quorate/state-machines/etcd/compared-state'

/** Hashes a store's state, and yields after each small part of it. */
export function* hashing({ summary, history, leases }: ComparedState): Generator<void, string> {
  const hash = createHash('sha256').update(summary)
  for (const records of history) {
    hash.update(records)
    yield
  }
  // A sum does not depend on the order of the leases, and sorting them could not be done in steps.
  let leaseSum = 0
  for (const lease of leases) {
    leaseSum = (leaseSum + crc32(lease)) % 2 ** 48
    yield
  }
  return hash.update(String(leaseSum)).digest('hex')
}
