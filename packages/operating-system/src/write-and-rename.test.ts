import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { writeAndRename } from './write-and-rename.ts'

test('replaces a file, and leaves no temporary file even if the rename fails', () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-rename-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'file')
  writeAndRename(path, Buffer.from('old'))
  expect(readFileSync(path, 'utf8')).toBe('old')
  writeAndRename(path, ['ne', 'w'], { isSecret: true })
  expect(readFileSync(path, 'utf8')).toBe('new')
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o777).toBe(0o600)
  mkdirSync(join(folder, 'taken'))
  expect(() => writeAndRename(join(folder, 'taken'), 'text')).toThrow()
  expect(readdirSync(folder).sort()).toEqual(['file', 'taken'])
})
