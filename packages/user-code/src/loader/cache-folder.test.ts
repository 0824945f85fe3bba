import {
  chmodSync,
  mkdirSync,
  readdirSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { cacheFolder } from './cache-folder.ts'

const modeOf = (path: string) => statSync(path).mode & 0o777

function folderIn(variable: string): string {
  const folder = temporaryFolder()
  vi.stubEnv(variable, folder)
  return folder
}

/** Makes the user's cache impossible to create, and returns the temporary folder that takes its place. */
function withoutCache(): string {
  const file = join(temporaryFolder(), 'file')
  writeFileSync(file, '')
  vi.stubEnv('XDG_CACHE_HOME', file)
  return join(folderIn('TMPDIR'), `quorate-cache-${process.getuid?.()}`)
}

function writeDated(path: string, hoursFromNow: number): void {
  const date = new Date(Date.now() + hoursFromNow * 60 * 60 * 1000)
  writeFileSync(path, '')
  utimesSync(path, date, date)
}

afterEach(() => void vi.unstubAllEnvs())

describe.skipIf(process.platform === 'win32')('the cache', () => {
  test('ignores a relative XDG_CACHE_HOME', () => {
    const home = folderIn('HOME')
    vi.stubEnv('XDG_CACHE_HOME', 'node_modules/.cache')
    expect(cacheFolder('c')).toBe(join(home, '.cache/quorate/c'))
  })

  test('is private, even if it was readable by all before', () => {
    const root = join(folderIn('XDG_CACHE_HOME'), 'quorate')
    const folder = cacheFolder('go')
    expect([root, folder].map(modeOf)).toEqual([0o700, 0o700])
    chmodSync(folder, 0o755)
    expect(modeOf(cacheFolder('go'))).toBe(0o700)
  })

  test.for([-2, 2])('is trimmed once if its marker is dated %i hours from now', (hours) => {
    folderIn('XDG_CACHE_HOME')
    const folder = cacheFolder('typescript')
    const addOldFile = () => writeDated(join(folder, 'old'), -25)
    writeDated(join(folder, 'recent'), -23)
    addOldFile()
    writeDated(`${folder}.trimmed`, hours)
    expect(readdirSync(cacheFolder('typescript'))).toEqual(['recent'])
    addOldFile()
    expect(readdirSync(cacheFolder('typescript'))).toContain('old')
  })

  test('is in a private temporary folder if it cannot be created', () => {
    const root = withoutCache()
    expect([cacheFolder('c'), cacheFolder('c')]).toEqual([join(root, 'c'), join(root, 'c')])
    expect(modeOf(root)).toBe(0o700)
  })

  test.each<[string, (root: string) => void]>([
    ['a link', (root) => symlinkSync(temporaryFolder(), root)],
    [
      'open to others',
      (root) => {
        mkdirSync(root)
        chmodSync(root, 0o777)
      },
    ],
  ])('is not in a temporary folder that is %s', (_, create) => {
    create(withoutCache())
    expect(() => cacheFolder('c')).toThrow(UsageError)
    expect(() => cacheFolder('c')).toThrow(/ENOTDIR.*set XDG_CACHE_HOME/)
  })
})
