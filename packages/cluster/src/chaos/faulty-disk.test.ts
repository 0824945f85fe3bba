import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { FaultyDisk } from './faulty-disk.ts'

test('a write reaches its file on sync, fails on a full disk, and is partial when torn', async () => {
  const path = join(temporaryFolder(), 'log')
  const content = () => readFileSync(path, 'utf8')
  const atPowerCuts: string[] = []
  const disk = new FaultyDisk(() => atPowerCuts.push(content()))
  const file = await disk.open(path, 'create')
  await file.write(Buffer.from('abcd'), 0)
  expect(content()).toBe('')
  await file.sync()
  expect(content()).toBe('abcd')

  await file.write(Buffer.from('efgh'), 4)
  disk.isFull = true
  await expect(file.write(Buffer.from('ijkl'), 8)).rejects.toMatchObject({ code: 'ENOSPC' })
  disk.tornFraction = 0.5
  await file.close()
  expect(atPowerCuts).toEqual(['abcdef'])
})
