/** Looks at a program without the compiler, which a program in JavaScript should not wait for. */
import { readFileSync, statSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Inputs } from './compiler/inputs.ts'
import { completeSpecifier, isRelative } from './complete-specifier.ts'
import { isSourceCode, isTypeScript } from './file-kinds.ts'
import { libraryName } from './library-name.ts'

const anyImport = /\b(?:from|import|require)[\s(]*['"`]([^'"`\s][^'"`\n]*)/g

/** Whether a program may import TypeScript, or use an alias of a `tsconfig.json`. */
export function needsCompiler(entry: string): boolean {
  return (
    isTypeScript(entry) || filesNamedBy(entry).some((path) => path === '' || isTypeScript(path))
  )
}

/**
 * The entry, every file that it may import by a relative path, directly or not, and the TypeScript that these may
 * import from packages. An empty path stands for an import that may be an alias.
 */
export function filesNamedBy(entry: string): string[] {
  const paths = new Set([entry])
  for (const path of paths) {
    const isCode = isSourceCode(path) || path === entry
    if (!isCode || !statSync(path, { throwIfNoEntry: false })?.isFile()) continue
    for (const [, specifier = ''] of readFileSync(path, 'utf8').matchAll(anyImport)) {
      const named = fileNamed(specifier, path)
      if (named !== undefined) paths.add(named)
    }
  }
  return [...paths]
}

function fileNamed(specifier: string, importer: string): string | undefined {
  if (isRelative(specifier))
    return resolve(dirname(importer), completeSpecifier(specifier, pathToFileURL(importer).href))
  if (isBuiltin(specifier) || libraryName(specifier) || /^\w+:|\s/.test(specifier)) return undefined
  try {
    const path = createRequire(importer).resolve(specifier)
    return isTypeScript(path) ? path : undefined
  } catch {
    return new Inputs().findUp(dirname(importer), 'tsconfig.json') && ''
  }
}
