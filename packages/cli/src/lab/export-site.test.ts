import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import { describe, expect, test } from 'vitest'
import { exportSite } from './export-site.ts'

const siteOf = (texts: Record<string, string>) =>
  new Map(Object.entries(texts).map(([path, text]) => [path, Buffer.from(text)]))

function contentsOf(folder: string): Record<string, string> {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
  return Object.fromEntries(
    paths.map((path) => [relative(folder, path), readFileSync(path, 'utf8')]),
  )
}

function earlierExport(): string {
  const folder = join(temporaryFolder(), 'public/site')
  exportSite(siteOf({ 'index.html': 'old', 'assets/old.js': '', 'gone/page.html': '' }), folder)
  return folder
}

describe('exportSite', () => {
  test("replaces an earlier export, and keeps the user's files beside it", () => {
    const folder = earlierExport()
    writeFileSync(join(folder, 'CNAME'), 'mine')
    exportSite(siteOf({ 'index.html': 'new', 'assets/new.js': 'script' }), folder)
    expect(contentsOf(folder)).toEqual({
      '.quorate-export': 'assets/new.js\nindex.html\n',
      CNAME: 'mine',
      'assets/new.js': 'script',
      'index.html': 'new',
    })
    expect(readdirSync(folder)).toHaveLength(4)
  })

  test('refuses a folder that has other files, and a file', () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'index.html'), 'mine')
    const site = siteOf({ 'index.html': 'new' })
    expect(() => exportSite(site, folder)).toThrow('is not empty, and is not an earlier export')
    expect(() => exportSite(site, join(folder, 'index.html'))).toThrow('cannot use the folder')
    expect(contentsOf(folder)).toEqual({ 'index.html': 'mine' })
  })

  test.for(['assets/mine.js', 'book/mine.html'])("refuses to delete the user's %s", (path) => {
    const folder = earlierExport()
    mkdirSync(join(folder, 'book'))
    writeFileSync(join(folder, path), 'mine')
    const before = contentsOf(folder)
    expect(() => exportSite(siteOf({ 'book/index.html': '' }), folder)).toThrow(
      `${path}' is not from an earlier export`,
    )
    expect(contentsOf(folder)).toEqual(before)
  })

  test('leaves the earlier export as it was if a file cannot be written', () => {
    const folder = earlierExport()
    const before = contentsOf(folder)
    const site = siteOf({ 'index.html': 'new', ['too long '.repeat(40)]: '' })
    expect(() => exportSite(site, folder)).toThrow(UsageError)
    expect(contentsOf(folder)).toEqual(before)
  })
})
