import { existsSync, realpathSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { readText } from '@quorate/jobs/input/text-file'
import { libraryParts, loadErrorPath, userProtocolPath } from '@quorate/lab'
import { UsageError } from '@quorate/primitives/usage-error'
import { type CompiledFile, codeOf } from '@quorate/user-code/loader/build-types'
import { buildOf } from '@quorate/user-code/loader/cached-build'
import { isSourceCode } from '@quorate/user-code/loader/file-kinds'
import { loadFile } from '@quorate/user-code/loader/import-file'
import { libraryName } from '@quorate/user-code/loader/library-name'
import { loadErrorText } from '@quorate/user-code/loader/load-error'
import { completeImport } from '@quorate/user-code/loader/module-hooks'
import { init, parse } from 'es-module-lexer'
import { printNotice } from '../process/terminal-job.ts'
import type { ServedFiles } from './lab-server.ts'

/**
 * Serves a user's protocol file and its imports. The file is read for each request, so reloading the page
 * picks up edits.
 * @param file the path as the user typed it: `./my-protocol.ts`
 */
export function serveUserProtocol(files: ServedFiles, file: string): void {
  serveModule(files, file)
  files.set(decodeURIComponent(loadErrorPath(file)), async () => {
    await init
    const reason = compileErrorIn(files, file) ?? (await errorOnNode(file))
    if (reason !== undefined) printNotice(`The lab cannot load a protocol: ${reason}`)
    return Buffer.from(reason ?? '')
  })
}

function serveModule(files: ServedFiles, file: string): void {
  files.set(decodeURIComponent(userProtocolPath(file)), async () => {
    await init
    try {
      return Buffer.from(compiledModule(files, file).code)
    } catch (error) {
      return Buffer.from(`throw new RangeError(${JSON.stringify(reasonOf(error, file))})\n`)
    }
  })
}

/** The module as the browser gets it, and the user's files that it imports. */
function compiledModule(files: ServedFiles, file: string): { code: string; imports: string[] } {
  const text = readText(file)
  const imports: string[] = []
  if (!isSourceCode(file)) return { code: text, imports }
  const entry = realpathSync(file)
  const build = buildOf({ entry, unusedImports: 'node', format: 'module' })
  const compiled = build.files[entry] as CompiledFile
  const serve = (specifier: string) => {
    const library = servedLibrary(files, specifier)
    if (library !== undefined) return library
    const completed = completeImport(compiled, specifier, pathToFileURL(entry).href)
    const imported = importedFile(file, specifier, completed)
    imports.push(imported)
    serveModule(files, imported)
    return userProtocolPath(imported)
  }
  return { code: withServedImports(file, codeOf(compiled) ?? text, serve), imports }
}

function reasonOf(error: unknown, file: string): string {
  return error instanceof UsageError ? error.message : `${file}: ${String(error)}`
}

/** Why the file, or one that it imports, cannot be served. The browser would only say that such a file lacks an export. */
function compileErrorIn(files: ServedFiles, file: string): string | undefined {
  // The keys are absolute paths, because files that import each other get ever longer relative ones.
  const found = new Map([[resolve(file), file]])
  for (const one of found.values()) {
    try {
      for (const imported of compiledModule(files, one).imports)
        found.set(resolve(imported), imported)
    } catch (error) {
      return reasonOf(error, one)
    }
  }
  return undefined
}

/** Why the commands cannot load the file. Unlike a browser, their loader knows the file and the line of every error. */
async function errorOnNode(file: string): Promise<string | undefined> {
  try {
    await loadFile(realpathSync(file))
    return undefined
  } catch (error) {
    return `${file} cannot be loaded: ${loadErrorText(error)}`
  }
}

/**
 * Rewrites each import specifier to the path at which it is served. The path is relative, so that the browser
 * repeats the token prefix of the importing module.
 */
function withServedImports(
  file: string,
  program: string,
  serve: (specifier: string) => string,
): string {
  let served = ''
  let end = 0
  for (const { n: specifier, s: from, e: to, a: attributes, d: call } of parse(program, file)[0]) {
    if (specifier === undefined) continue
    const path = `../${serve(specifier)}`
    // The lexer's range includes the quotes in `import('it')`, but not in `import 'it'`.
    served += program.slice(end, from) + (/^['"`]/.test(program[from] ?? '') ? `'${path}'` : path)
    end = to
    // As on Node.js, a static import of JSON may leave out its attribute.
    if (path.endsWith('.json') && attributes < 0 && call < 0)
      served += `${program[end++]} with { type: 'json' }`
  }
  return served + program.slice(end)
}

/** The path at which an entry point of the library is served. Undefined for any other specifier. */
function servedLibrary(files: ServedFiles, specifier: string): string | undefined {
  const library = libraryName(specifier)
  const part = libraryParts.find((known) => specifier === `quorate${known}`)
  return library === undefined || part === undefined
    ? undefined
    : serveLibrary(files, part, library)
}

/** @param completed the specifier with its extension, and without an alias */
function importedFile(file: string, specifier: string, completed: string): string {
  if (!/^\.\.?\//.test(completed)) {
    const parts = libraryParts.map((part) => `quorate${part}`).join(', ')
    throw new UsageError(
      `${file} imports ${specifier}: in the browser, a protocol can import only ${parts} and relative paths. To extend a built-in class, use protocolNamed(NAME).node from quorate`,
    )
  }
  const folder = dirname(file)
  const beside = `${folder}/${relative(folder, resolve(folder, completed))}`
  if (!existsSync(beside))
    throw new UsageError(`${file} imports ${specifier}, which does not exist`)
  return beside
}

/**
 * Serves a module that re-exports an entry point of the library. The library itself is in the lab's worker:
 * see `worker/user-protocol.ts` in the lab.
 */
function serveLibrary(files: ServedFiles, part: string, name: string): string {
  const path = `own/quorate${part}.js`
  files.set(path, async () => {
    const names = Object.keys(await import(name)).join(', ')
    return Buffer.from(`export const { ${names} } = await quorateLibrary('${part}')\n`)
  })
  return path
}
