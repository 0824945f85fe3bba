import { createHash } from 'node:crypto'
import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { writeAndRename } from '../../packages/operating-system/src/write-and-rename.ts'

const root = join(import.meta.dirname, '../..')
const cacheFile = join(root, 'node_modules/.cache/api-pages.json')

/** Everything that the pages depend on. */
const inputs = [
  'packages/!(cli|lab)/src/**/*.ts',
  'packages/*/{package.json,tsconfig*.json}',
  'scripts/reference/api-reference.ts',
  'package.json',
  'package-lock.json',
  'tsconfig.base.json',
]

interface Cache {
  readonly hash: string
  readonly pages: Record<string, string>
}

/** The pages of the API reference, by file name. TypeDoc is slow, so it runs only if a source has changed. */
export async function cachedApiPages(): Promise<Record<string, string>> {
  const hash = inputsHash()
  if (existsSync(cacheFile)) {
    const cache: Cache = JSON.parse(readFileSync(cacheFile, 'utf8'))
    if (cache.hash === hash) return cache.pages
  }
  const { apiPages } = await import('./api-reference.ts')
  const pages = Object.fromEntries(await apiPages())
  // Another build may read the cache meanwhile.
  mkdirSync(dirname(cacheFile), { recursive: true })
  writeAndRename(cacheFile, JSON.stringify({ hash, pages } satisfies Cache))
  return pages
}

function inputsHash(): string {
  const hash = createHash('sha256')
  const files = globSync(inputs, { cwd: root, exclude: ['**/*.test.ts', '**/testing/**'] })
  for (const file of files.sort()) hash.update(`${file}\0`).update(readFileSync(join(root, file)))
  return hash.digest('hex')
}
