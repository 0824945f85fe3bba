import { writeFileSync } from 'node:fs'
import { Sessions } from '@quorate/core/machines'
import { encode, type StoredLog } from '@quorate/core/model'
import { expect, test } from 'vitest'
import { Disk } from '../storage/disk.ts'
import { NumberedFiles } from '../storage/numbered-files.ts'
import { handleOf, snapshotFile } from '../storage/snapshot-format.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { salvagedLog } from './salvaged-log.ts'

const empty = new Uint8Array(0)
const writeBy = (client: number) => ({ request: { client, sequence: 1 }, body: empty })

/** It names snapshot 1. Client n has written entry n. */
const log: StoredLog = {
  snapshot: handleOf({ number: 1, id: undefined }),
  snapshotIndex: 10,
  entries: [11, 12, 13].map(writeBy),
  lastTerm: 2,
}

/** Snapshots with these numbers, whose last write is the given one. */
function snapshots(numbers: readonly number[], index: number, client: number): NumberedFiles {
  const files = new NumberedFiles(new Disk(), temporaryDirectory(), 'snapshot')
  const sessions = new Map([[client, { sequence: 1, result: empty, lastUsed: index }]])
  const head = { sessions: encode(Sessions, sessions), addressBook: empty }
  for (const number of numbers)
    writeFileSync(files.pathOf(number), Buffer.concat([...snapshotFile(head, [])]))
  return files
}

const onNewest = (snapshotIndex: number, clients: readonly number[]) => ({
  ...log,
  snapshot: handleOf({ number: 2, id: undefined }),
  snapshotIndex,
  entries: clients.map(writeBy),
})

test('the entries after the newest snapshot are kept', () => {
  expect(salvagedLog(log, snapshots([2], 11, 11))).toEqual(onNewest(11, [12, 13]))
  expect(salvagedLog(log, snapshots([2], 7, 7))).toEqual(onNewest(10, [11, 12, 13]))
})

test('entries that contradict the newest snapshot are dropped', () => {
  expect(salvagedLog(log, snapshots([2], 11, 99))).toEqual(onNewest(11, []))
})

test('a snapshot that is ahead of the log is used, even if the older one still exists', () => {
  expect(salvagedLog(log, snapshots([1, 2], 20, 20))).toEqual(onNewest(20, []))
})

test('a damaged snapshot is not used while the older one exists', () => {
  const files = snapshots([1, 2], 20, 20)
  writeFileSync(files.pathOf(2), 'damaged')
  expect(salvagedLog(log, files)).toBe(log)
})
