import {
  bigInt64,
  bytes,
  type ImportedState,
  int64,
  type KeyValue,
  keyValue,
  list,
  message,
  nested,
  permission,
  root,
  text,
} from '@quorate/state-machines/etcd'
import { type BoltFile, CorruptFileError } from './bolt-file.ts'

// The records in etcd's buckets, which are the same in etcd 3.4, 3.5 and 3.6.
export const leaseRecord = message({
  id: bigInt64(1),
  ttlSeconds: int64(2),
  remainingSeconds: int64(3),
})
const userRecord = message({ name: text(1), passwordHash: bytes(2), roles: list(text(3)) })
const roleRecord = message({ name: text(1), permissions: list(nested(2, permission)) })

/** A revision is stored as 8 bytes, `_`, and 8 bytes for the position in its transaction. */
const revisionBytes = 17
const separator = '_'.charCodeAt(0)
/** It follows the revision in the key of a deletion. */
const tombstoneMark = 't'.charCodeAt(0)
/** Leaves room for `--bump-revision` and later writes below 2^53. */
const maxRevision = 2n ** 52n

/**
 * Reads the store from etcd's buckets.
 * @throws CorruptFileError or ProtobufError, also while the changes are read
 */
export function readStore(file: BoltFile): ImportedState {
  // A compaction that is only scheduled has already removed some versions, and etcd resumes it at startup.
  const compaction = (name: string) => {
    const value = lookUp(file, 'meta', name)
    return value === undefined ? -1 : parseRevision(value)
  }
  const compacted = Math.max(compaction('finishedCompactRev'), compaction('scheduledCompactRev'))
  // A compaction may have removed the latest change, if that was a deletion.
  let revision = Math.max(1, compacted)
  for (const { key } of file.entries('key')) revision = Math.max(revision, parseRevision(key))
  return {
    revision,
    compacted,
    leases: readLeases(file),
    accounts: readAccounts(file),
    changes: () => readChanges(file),
  }
}

function* readChanges(file: BoltFile): Generator<KeyValue, void> {
  let previous = 0
  for (const { key, value } of file.entries('key')) {
    // `etcdutl snapshot restore --bump-revision` writes an empty record to raise the revision.
    if (value.length === 0) continue
    const modRevision = parseRevision(key)
    const change = keyValue.decode(value)
    const isTombstone = key.length > revisionBytes
    const isValid = isTombstone
      ? change.version === 0
      : change.modRevision === modRevision &&
        change.version > 0 &&
        change.createRevision > 0 &&
        change.createRevision <= modRevision
    if (!isValid || change.key === '' || modRevision < previous)
      throw new CorruptFileError(`the record of revision ${modRevision} is invalid`)
    previous = modRevision
    yield isTombstone ? { ...change, modRevision, createRevision: 0, value: '', lease: 0n } : change
  }
}

function parseRevision(stored: Buffer): number {
  const isTombstone = stored.length === revisionBytes + 1 && stored.at(-1) === tombstoneMark
  const isWellFormed = (stored.length === revisionBytes || isTombstone) && stored[8] === separator
  if (!isWellFormed || stored.readBigUInt64BE(0) > maxRevision)
    throw new CorruptFileError(`0x${stored.toString('hex', 0, 32)} is not a valid revision`)
  return Number(stored.readBigUInt64BE(0))
}

function readLeases(file: BoltFile): ImportedState['leases'] {
  return Array.from(file.entries('lease'), ({ key, value }) => {
    const lease = leaseRecord.decode(value)
    const { id, ttlSeconds, remainingSeconds } = lease
    if (key.length !== 8 || key.readBigInt64BE(0) !== id || ttlSeconds < 0)
      throw new CorruptFileError(`the record of lease ${key.toString('hex', 0, 8)} is invalid`)
    return { ...lease, remainingSeconds: Math.max(0, Math.min(remainingSeconds, ttlSeconds)) }
  })
}

function readAccounts(file: BoltFile): ImportedState['accounts'] {
  const roles = Array.from(file.entries('authRoles'), ({ value }) => roleRecord.decode(value))
  const roleNames = new Set([root, ...roles.map(({ name }) => name)])
  const users = Array.from(file.entries('authUsers'), ({ value }) => {
    const user = userRecord.decode(value)
    // etcd ignores a role that no longer exists.
    return { ...user, roles: user.roles.filter((role) => roleNames.has(role)).sort(), logins: [] }
  })
  const revision = lookUp(file, 'auth', 'authRevision')
  return {
    isEnabled: lookUp(file, 'auth', 'authEnabled')?.[0] === 1,
    revision: revision?.length === 8 ? Number(revision.readBigUInt64BE(0) % maxRevision) : 0,
    users,
    roles,
  }
}

function lookUp(file: BoltFile, bucket: string, name: string): Buffer | undefined {
  return [...file.entries(bucket)].find(({ key }) => key.toString('latin1') === name)?.value
}
