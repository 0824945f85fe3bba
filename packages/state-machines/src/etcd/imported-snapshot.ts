import { bytes } from '@quorate/protocol-api/contract/schema/scalars'
import { encode } from '@quorate/protocol-api/contract/schema/type'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { Accounts, byKey, type savedAccounts } from './accounts.ts'
import { writeChange } from './change.ts'
import { overheadBytes } from './change-list.ts'
import { KeyIndex } from './key-index.ts'
import type { KeyValue } from './messages.ts'
import type { MessageOf } from './protobuf.ts'
import { EtcdStore, latestClusterVersion } from './store.ts'

const groupBytes = 32 << 10

/** The contents of another MVCC store. */
export interface ImportedState {
  readonly revision: number
  /** -1 if the store was never compacted. */
  readonly compacted: number
  /** `remainingSeconds` is 0 for a lease that has no checkpoint, and so starts with its full TTL. */
  readonly leases: readonly { id: bigint; ttlSeconds: number; remainingSeconds: number }[]
  readonly accounts: MessageOf<typeof savedAccounts>
  /** The changes in revision order; a tombstone has version 0. They may include compacted ones. */
  changes(): Iterable<KeyValue>
}

/**
 * Encodes imported contents as a snapshot of `EtcdStore`, without holding them in a store as well.
 * @returns also the number of keys, and the size that counts against the quota
 * @throws Refusal if a lease is invalid
 */
export function importedSnapshot(state: ImportedState): {
  pieces: Uint8Array[]
  keys: number
  sizeBytes: number
} {
  const store = storeWithoutKeys(state)
  let { sizeBytes } = store
  const [header, terminator] = store.pieces()
  const pieces = [header as Uint8Array]
  const group = new Writer()
  const endGroup = () => {
    pieces.push(encode(bytes, group.buffer.subarray(0, group.length)))
    sizeBytes += group.length
    group.reset()
  }
  const visible = visibleAtCompaction(state)
  const live = new KeyIndex()
  let keys = 0
  let position = -1
  for (const change of state.changes()) {
    const { key, modRevision, version } = change
    position += 1
    if (modRevision < state.compacted && visible.get(key) !== position) continue
    keys += Number(version > 0) - Number(live.get(key) !== undefined)
    if (version > 0) live.set(key, position)
    else live.delete(key)
    writeChange(group, change)
    sizeBytes += overheadBytes
    if (group.length >= groupBytes) endGroup()
  }
  if (group.length > 0) endGroup()
  pieces.push(terminator as Uint8Array)
  return { pieces, keys, sizeBytes }
}

/** For each key that exists at the compacted revision, the position of its version in `changes`. */
function visibleAtCompaction(state: ImportedState): KeyIndex {
  const visible = new KeyIndex()
  let position = 0
  for (const { key, modRevision, version } of state.changes()) {
    if (modRevision > state.compacted) break
    if (version > 0) visible.set(key, position)
    else visible.delete(key)
    position += 1
  }
  return visible
}

function storeWithoutKeys({ revision, compacted, leases, accounts }: ImportedState): EtcdStore {
  const store = new EtcdStore()
  store.clusterVersion = latestClusterVersion
  store.history.revision = revision
  store.history.compacted = compacted
  for (const { id, ttlSeconds, remainingSeconds } of leases)
    store.leases.grant(id, ttlSeconds, store.leases.lastSerial + 1, remainingSeconds * 1000)
  const roles = accounts.roles.map((role) => ({
    ...role,
    permissions: [...role.permissions].sort(byKey),
  }))
  store.accounts = new Accounts({ ...accounts, roles })
  return store
}
