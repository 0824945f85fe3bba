import { appendFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ListLog } from '../testing/list-log.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { tempSuffix } from './atomic-file.ts'
import { Disk, DiskFile } from './disk.ts'
import { createLog } from './log-directory.ts'
import { LogDamageError } from './log-format.ts'
import { LogHead } from './log-head.ts'
import type { SegmentedLog } from './segmented-log.ts'

const options = { isSegmented: true, checkpointBytes: 100 }
const records = ['x'.repeat(100), 'a', 'b', 'c']
const files = ['checkpoint-0000000000000002', 'log', 'log-0000000000000002'] as const

async function appendAll(log: ListLog): Promise<void> {
  for (const record of records) {
    log.append(record)
    await log.settled()
  }
}

async function writtenLog(): Promise<string> {
  const directory = temporaryDirectory()
  const log = await ListLog.open(directory, options)
  await appendAll(log)
  await log.close()
  return directory
}

test('a checkpoint replaces the segments before it, and a torn write is dropped', async () => {
  const directory = await writtenLog()
  expect(readdirSync(directory)).toEqual(files)
  appendFileSync(join(directory, files[2]), 'half of a batch')
  const log = await ListLog.open(directory, options)
  expect(log.records).toEqual(records)
  await log.close()
})

test('an interrupted migration goes on only after the leftovers of the crash are deleted', async () => {
  const directory = temporaryDirectory()
  const owner = { protocol: 'list', node: 0 }
  await createLog({ disk: new Disk(), directory, owner }, undefined, { records: [] })
  const old = await ListLog.open(directory, options)
  await appendAll(old)
  await old.close()
  // The crash came after the head got its label, and before any other file did.
  const label = { directory: 'id', node: 0, labelledFrom: 3 }
  await LogHead.create(new Disk(), directory, { ...LogHead.read(directory), label })
  writeFileSync(join(directory, files[0] + tempSuffix), 'half of a checkpoint')
  class SlowDisk extends Disk {
    override async remove(path: string) {
      await sleep(100)
      await super.remove(path)
    }
  }
  const log = await ListLog.open(directory, { ...options, disk: new SlowDisk() })
  await (log.opened as SegmentedLog).addLabels()
  await sleep(100)
  await log.close()
  expect(log.failure).toBeUndefined()
  const migrated = await ListLog.open(directory, options)
  expect(migrated.records).toEqual(records)
  await migrated.close()
})

test.for(files)('%s is reported as lost if it is deleted or truncated anywhere', async (name) => {
  const directory = await writtenLog()
  const path = join(directory, name)
  const whole = readFileSync(path)
  for (let length = whole.length - 1; length >= 0; length -= name === 'log' ? 93 : 1) {
    writeFileSync(path, whole.subarray(0, length))
    await expect(ListLog.open(directory, options), `${length} bytes`).rejects.toThrow(
      LogDamageError,
    )
  }
  rmSync(path)
  await expect(ListLog.open(directory, options)).rejects.toThrow(
    /missing: data that was durable is lost/,
  )
})

test.for([files[0], files[2]])(
  'any changed byte of %s is detected, even in the last batch',
  async (name) => {
    const directory = await writtenLog()
    const path = join(directory, name)
    const whole = new Uint8Array(readFileSync(path))
    for (const [offset, byte] of whole.entries()) {
      writeFileSync(path, whole.with(offset, byte ^ 1))
      await expect(ListLog.open(directory, options), `byte ${offset}`).rejects.toThrow(
        LogDamageError,
      )
    }
  },
)

test('preallocated zeros that a crash leaves behind are cut off, and nothing else', async () => {
  const [directory, crashed] = [temporaryDirectory(), temporaryDirectory()]
  const segmentIn = (folder: string) => readFileSync(join(folder, 'log-0000000000000000'))
  const log = await ListLog.open(directory, { isSegmented: true })
  await appendAll(log)
  cpSync(directory, crashed, { recursive: true })
  await log.close()
  expect(segmentIn(crashed).length).toBeGreaterThan(segmentIn(directory).length)
  await (await ListLog.open(crashed, { isSegmented: true })).close()
  expect(segmentIn(crashed)).toEqual(segmentIn(directory))
})

test('a directory of a later format is refused', async () => {
  const directory = await writtenLog()
  writeFileSync(join(directory, 'log'), 'QUORATE\x05')
  await expect(ListLog.open(directory, options)).rejects.toThrow('has format 5')
})

test('records become durable while a checkpoint is still being written', async () => {
  let release = () => {}
  const held = new Promise<void>((resolve) => {
    release = resolve
  })
  class SlowCheckpoints extends Disk {
    override async rename(from: string, to: string): Promise<void> {
      if (to.endsWith(files[0])) await held
      await super.rename(from, to)
    }
  }
  const directory = temporaryDirectory()
  const log = await ListLog.open(directory, { ...options, disk: new SlowCheckpoints() })
  await appendAll(log)
  expect(readdirSync(directory)).toContain('log-0000000000000000')
  release()
  await log.close()
  expect(readdirSync(directory)).toEqual(files)
})

test('damage that is found during a write is repaired, although no other write follows', async () => {
  const directory = await writtenLog()
  const log = await ListLog.open(directory, { isSegmented: true })
  const checkpoint = join(directory, files[0])
  writeFileSync(checkpoint, 'damaged')
  const { sync } = DiskFile.prototype
  let finishWrite: (() => void) | undefined
  const spy = vi.spyOn(DiskFile.prototype, 'sync')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementationOnce(async function (this: DiskFile) {
    await new Promise<void>((resolve) => {
      finishWrite = resolve
    })
    await sync.call(this)
  })
  log.append('d')
  await vi.waitUntil(() => finishWrite, { timeout: 60_000, interval: 1 })
  const reported: string[] = []
  await (log.opened as SegmentedLog).scrub((path) => {
    reported.push(path)
    finishWrite?.()
  })
  await log.close()
  const reopened = await ListLog.open(directory, options)
  expect([reported, reopened.records]).toEqual([[checkpoint], [...records, 'd']])
  await reopened.close()
})
