import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { Disk } from './disk.ts'

class WatchedDisk extends Disk {
  readonly synced: string[] = []

  override async syncDirectory(path: string): Promise<void> {
    await super.syncDirectory(path)
    this.synced.push(path)
  }
}

test('a new directory is synced together with its new parents', async () => {
  const top = temporaryDirectory()
  const disk = new WatchedDisk()
  await disk.createDirectory(join(top, 'a/b/c'))
  expect(disk.synced).toEqual([top, join(top, 'a'), join(top, 'a/b')])
})

test('for an existing directory, only its own entry is synced', async () => {
  const top = temporaryDirectory()
  const disk = new WatchedDisk()
  await disk.createDirectory(top)
  expect(disk.synced).toEqual([join(top, '..')])
})
