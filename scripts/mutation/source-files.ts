import { globSync, readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const repository = resolve(import.meta.dirname, '../..')
const protocolsFolder = join(repository, 'packages/protocols/src')

export interface SourceFile {
  /** Relative to the repository. */
  readonly path: string
  readonly text: string
}

/**
 * The source of a protocol: the file that declares its class, and what that file imports from
 * `protocols/`. Its checkers, worlds and planted bugs are not part of it, since they judge the mutants.
 */
export function sourceFilesOf(className: string): SourceFile[] {
  const declaration = new RegExp(`^export class ${className}\\b`, 'm')
  const main = globSync(join(protocolsFolder, '**/*.ts')).find((path) =>
    declaration.test(readFileSync(path, 'utf8')),
  )
  if (main === undefined) throw new Error(`no file of a protocol exports the class ${className}`)
  const paths = new Set([main])
  const files: SourceFile[] = []
  for (const path of paths) {
    const text = readFileSync(path, 'utf8')
    files.push({ path: relative(repository, path), text })
    for (const [, imported = ''] of text.matchAll(/^import (?!type)[^']*'(\.[^']+)'/gm)) {
      const target = join(dirname(path), imported)
      if (target.startsWith(protocolsFolder)) paths.add(target)
    }
  }
  return files.sort((a, b) => (a.path < b.path ? -1 : 1))
}

export function urlOf(path: string): string {
  return pathToFileURL(join(repository, path)).href
}

/** From now on, this thread imports these texts in place of the files on disk. */
export function replaceSources(files: readonly SourceFile[]): void {
  const texts = new Map(files.map(({ path, text }) => [urlOf(path), text]))
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context)
      const source = texts.get(url)
      return source === undefined ? loaded : { ...loaded, source }
    },
  })
}
