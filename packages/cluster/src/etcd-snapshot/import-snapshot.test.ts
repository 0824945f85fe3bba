import { createHash } from 'node:crypto'
import {
  EtcdStore,
  type KeyValue,
  keptRevisions,
  keyValue,
  rangeRequest,
} from '@quorate/state-machines/etcd'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { defaultQuotaBytes } from '../server/client-services.ts'
import { BackupFormatError } from '../storage/backup-file.ts'
import { leaseRecord } from './etcd-buckets.ts'
import { importWarnings } from './import-report.ts'
import { importEtcdSnapshot } from './import-snapshot.ts'
import { boltFile, type Entry, inMemory, type Layout } from './testing/bolt-writer.ts'

const smallPages: Layout = { pageBytes: 512, fanOut: 3 }
const layouts = fc.record({
  pageBytes: fc.constantFrom(512, 4_096, 16_384, 65_536),
  fanOut: fc.integer({ min: 2, max: 12 }),
})
/** Each write is a key, and the size of its value; null deletes the key. */
const writeLists = fc.array(
  fc.tuple(fc.constantFrom('a', 'b', 'c\0', '\xff'), fc.option(fc.nat(1_500), { freq: 3 })),
  { maxLength: 30, size: 'max' },
)

function revisionKey(revision: number, mark = ''): Buffer {
  const key = Buffer.from(`${'\0'.repeat(8)}_${'\0'.repeat(8)}${mark}`)
  key.writeBigUInt64BE(BigInt(revision))
  return key
}

function record({ key, createRevision, modRevision, version, value, lease }: KeyValue): Entry {
  const stored =
    version === 0 ? { key } : { key, createRevision, modRevision, version, value, lease }
  return [revisionKey(modRevision, version === 0 ? 't' : ''), Buffer.from(keyValue.encode(stored))]
}

/** A store after these writes, and the records that etcd would have for them. */
function storeAfter(writes: readonly (readonly [string, number | null])[]) {
  const store = new EtcdStore()
  for (const [key, size] of writes) {
    store.write(key, size === null ? undefined : 'v'.repeat(size))
    store.history.revision = store.history.newest
  }
  return { store, records: Array.from(store.history.from(0), record) }
}

const sample = storeAfter(
  Array.from({ length: 12 }, (_, step) => [`k${step % 5}`, step === 7 ? null : step * step * 5]),
)
const leaseEntry: Entry = [
  Buffer.from('0000000000000009', 'hex'),
  Buffer.from(leaseRecord.encode({ id: 9n, ttlSeconds: 60, remainingSeconds: 20 })),
]
const sampleFile = () =>
  boltFile({ key: sample.records, meta: [], lease: [leaseEntry] }, smallPages)

function imported(file: Buffer) {
  const result = importEtcdSnapshot(inMemory(file), { skipHashCheck: true })
  const store = new EtcdStore()
  store.restore(Buffer.concat(result.snapshot))
  return { ...result, store }
}

function pairsAt(store: EtcdStore, revision: number): Uint8Array[] {
  const request = rangeRequest.decode(rangeRequest.encode({ key: '\0', rangeEnd: '\0', revision }))
  return store.range(request, undefined).kvs.map((pair) => keyValue.encode(pair))
}

test('every revision since a scheduled compaction is imported, in any layout of pages', () => {
  fc.assert(
    fc.property(writeLists, layouts, fc.nat(), (writes, layout, choice) => {
      const { store, records } = storeAfter(writes)
      const compacted = 1 + (choice % store.revision)
      const meta: Entry[] = [[Buffer.from('scheduledCompactRev'), revisionKey(compacted)]]
      const result = imported(boltFile({ key: records, meta }, layout))
      for (let revision = compacted; revision <= store.revision; revision++)
        expect(
          Buffer.concat(pairsAt(result.store, revision)).equals(
            Buffer.concat(pairsAt(store, revision)),
          ),
        ).toBe(true)
      expect(result.summary).toMatchObject({
        keys: pairsAt(store, 0).length,
        revision: store.revision,
        compactedRevision: compacted,
      })
      expect(result.sizeBytes).toBe(result.store.sizeBytes)
      // The store would write the same bytes, so no compacted version was imported.
      expect(Buffer.concat(result.snapshot).equals(result.store.snapshot())).toBe(true)
    }),
    { numRuns: 60 },
  )
})

test('the snapshot does not depend on the page size, and starts at the latest cluster version', () => {
  const { snapshot, store } = imported(sampleFile())
  const buckets = { key: sample.records, meta: [], lease: [leaseEntry] }
  expect(imported(boltFile(buckets, { pageBytes: 65_536, fanOut: 50 })).snapshot).toEqual(snapshot)
  expect(store.isUpgraded).toBe(true)
  expect(store.leases.get(9n)).toMatchObject({ ttlSeconds: 60, deadlineMs: 20_000 })
})

test("the empty record of etcdutl's --bump-revision raises the revision, and is no key", () => {
  const key: Entry[] = [...sample.records, [revisionKey(5_000), Buffer.alloc(0)]]
  const { summary } = imported(boltFile({ key, meta: [] }, smallPages))
  expect(summary).toMatchObject({ revision: 5_000, keys: pairsAt(sample.store, 0).length })
})

test('a corrupted file is refused in one line, or gives a store that loads', () => {
  const { length } = sampleFile()
  // Most bytes are values or padding, so half of the changes aim at the start of a page.
  const inHeader = fc
    .tuple(fc.nat(length / 512 - 1), fc.nat(79))
    .map(([page, offset]) => page * 512 + offset)
  const changes = fc.array(
    fc.tuple(fc.oneof(inHeader, fc.nat(length - 1)), fc.oneof(fc.nat(20), fc.nat(255))),
    { minLength: 1, maxLength: 4 },
  )
  let refused = 0
  fc.assert(
    fc.property(
      changes,
      fc.oneof({ arbitrary: fc.constant(length), weight: 9 }, fc.nat(length)),
      (bytes, kept) => {
        const file = sampleFile()
        for (const [position, byte] of bytes) file[position] = byte
        try {
          imported(file.subarray(0, kept))
        } catch (error) {
          if (!(error instanceof BackupFormatError) || error.message.includes('\n')) throw error
          refused += 1
        }
      },
    ),
    { numRuns: 1_000 },
  )
  expect(refused).toBeGreaterThan(200)
})

test('any changed byte of a snapshot with a checksum is detected', () => {
  const database = sampleFile()
  const snapshot = Buffer.concat([database, createHash('sha256').update(database).digest()])
  expect(importWarnings(importEtcdSnapshot(inMemory(snapshot)))).toEqual([])
  fc.assert(
    fc.property(fc.nat(snapshot.length - 1), (position) => {
      const file = Buffer.from(snapshot)
      file.writeUInt8(file.readUInt8(position) ^ 1, position)
      expect(() => importEtcdSnapshot(inMemory(file))).toThrow('its checksum is wrong')
    }),
  )
})

test('a branch page that points to itself is refused', () => {
  const file = sampleFile()
  const rootPage = file.length / 512 - 2
  expect(file.readUInt16LE(rootPage * 512 + 8), 'it is a branch').toBe(1)
  file.writeUInt32LE(rootPage, rootPage * 512 + 24)
  expect(() => imported(file)).toThrow(`page ${rootPage} is used twice`)
})

test.each([0, 1])('if meta page %i is damaged, the other one is used, with a warning', (page) => {
  const result = imported(sampleFile().fill(0, page * 512, page * 512 + 40))
  expect(result.summary.revision).toBe(sample.store.revision)
  expect(importWarnings(result)).toContainEqual(expect.stringContaining('meta pages is damaged'))
})

test("another program's bbolt file is refused", () => {
  expect(() => imported(boltFile({ photos: [] }, smallPages))).toThrow("not etcd's")
})

test('a history that the store will compact, and a store above the quota, get a warning', () => {
  const key: Entry[] = [...sample.records, [revisionKey(2 * keptRevisions + 1), Buffer.alloc(0)]]
  const result = imported(boltFile({ key, meta: [] }, smallPages))
  expect(importWarnings({ ...result, hasHash: true, sizeBytes: defaultQuotaBytes() + 1 })).toEqual([
    expect.stringContaining('the history has 200,001 revisions'),
    expect.stringContaining('--quota-bytes'),
  ])
})
