// Finds, reads and compiles each file of a program once, for all its nodes and runs.

import { readFileSync } from 'node:fs'
import module, { createRequire } from 'node:module'
import { extname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compile, compileToCommonJs, needsCompiling } from '../../../user-files/compile.ts'
import { isLibraryFile } from '../../../user-files/library-name.ts'
import { required, resolution } from '../../../user-files/module-hooks.ts'
import { giveUp } from './give-up.ts'

export interface Source {
  readonly format: 'module' | 'commonjs' | 'json'
  readonly code: string
}

const scope = { kind: 'program' } as const
const resolved = new Map<string, string>()
const sources = new Map<string, Source>()

/** @returns a URL */
export function resolveImport(specifier: string, parentURL: string, usesLoader: boolean): string {
  return cached(resolved, `import ${usesLoader} ${parentURL} ${specifier}`, () => {
    const context = { parentURL, conditions: [], importAttributes: {} }
    const asked = usesLoader ? resolution(scope, specifier, context) : { specifier, context }
    return import.meta.resolve(asked.specifier, asked.context.parentURL)
  })
}

/** @returns a path */
export function resolveRequire(specifier: string, filename: string, usesLoader: boolean): string {
  return cached(resolved, `require ${usesLoader} ${filename} ${specifier}`, () =>
    createRequire(pathToFileURL(filename)).resolve(
      usesLoader ? required(scope, specifier, { filename }) : specifier,
    ),
  )
}

/** The file as `import` sees it. */
export function importedSource(path: string): Source {
  return cached(sources, `import ${path}`, () => {
    const text = textOf(path)
    const extension = extname(path)
    if (extension === '.json') return { format: 'json', code: text.replace(/^\ufeff/, '') }
    if (extension === '.cjs') return { format: 'commonjs', code: text }
    if (!/^(\.[cm]?[jt]s)?$/.test(extension)) giveUp(`a node loaded ${path}`)
    // In a checkout, Node.js itself removes the types of Quorate's own files.
    if (extension === '.ts' && isLibraryFile(pathToFileURL(path)))
      return { format: 'module', code: module.stripTypeScriptTypes(text) }
    return compile(path, text)
  })
}

/** The file as `require` sees it. */
export function requiredSource(path: string): Source {
  return cached(sources, `require ${path}`, () => {
    const source = importedSource(path)
    if (source.format !== 'module') return source
    const code = needsCompiling(path) && compileToCommonJs(path, readFileSync(path, 'utf8'))
    return code ? { format: 'commonjs', code } : source
  })
}

export function mayImportDynamically(code: string): boolean {
  return /\bimport\s*\(/.test(code)
}

/** Node.js's own loader has other errors for a file that it cannot read. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return giveUp(`a node could not load ${path}`)
  }
}

export function cached<Key, Value>(cache: Map<Key, Value>, key: Key, make: () => Value): Value {
  if (!cache.has(key)) cache.set(key, make())
  return cache.get(key)!
}
