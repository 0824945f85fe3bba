import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { renameWithRetry, renameWithRetrySync } from '@quorate/operating-system/rename'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '../testing/temporary-directory.ts'

/** A new file whose first renames fail with these codes. Only Windows can really hold a file in that way. */
function heldFile(platform: NodeJS.Platform, codes: string[]) {
  const directory = temporaryDirectory()
  const [from, to] = [join(directory, 'draft'), join(directory, 'final')]
  fs.writeFileSync(from, 'content')
  const { renameSync } = fs
  const attempt = (source: fs.PathLike, target: fs.PathLike) => {
    const code = source === from ? codes.shift() : undefined
    if (code) throw Object.assign(new Error(code), { code })
    renameSync(source, target)
  }
  const spies = [
    vi.spyOn(process, 'platform', 'get').mockReturnValue(platform),
    vi.spyOn(fs, 'renameSync').mockImplementation(attempt),
    vi.spyOn(fs.promises, 'rename').mockImplementation(async (...paths) => attempt(...paths)),
  ]
  syncBuiltinESMExports()
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
    syncBuiltinESMExports()
  })
  return { from, to }
}

describe.for([
  ['renameWithRetry', renameWithRetry],
  ['renameWithRetrySync', async (from: string, to: string) => renameWithRetrySync(from, to)],
] as const)('%s', ([, rename]) => {
  test('waits on Windows until the file is released', async () => {
    const { from, to } = heldFile('win32', ['EBUSY', 'EPERM', 'EBUSY'])
    await rename(from, to)
    expect(fs.readFileSync(to, 'utf8')).toBe('content')
  })

  test.for([
    ['win32', 'ENOSPC'],
    ['linux', 'EPERM'],
  ] as const)('on %s, does not retry after %s', async ([platform, code]) => {
    const { from, to } = heldFile(platform, [code])
    await expect(rename(from, to)).rejects.toMatchObject({ code })
  })
})

test('a file that is never released gives the error of the system', async () => {
  const { from, to } = heldFile('win32', new Array(100).fill('EBUSY'))
  await expect(renameWithRetry(from, to)).rejects.toMatchObject({ code: 'EBUSY' })
})
