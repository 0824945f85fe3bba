import { existsSync, realpathSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { readText } from '@quorate/engines/input/text-file'
import { UsageError } from '@quorate/engines/usage-error'
import { type CompiledFile, codeOf } from '@quorate/engines/user-files/build'
import { buildOf } from '@quorate/engines/user-files/cached-build'
import { isSourceCode } from '@quorate/engines/user-files/file-kinds'
import { libraryName } from '@quorate/engines/user-files/library-name'
import { completeImport } from '@quorate/engines/user-files/module-hooks'
import { libraryParts, userProtocolPath } from '@quorate/lab'
import { init, parse } from 'es-module-lexer'
import { printNotice } from '../process/terminal-job.ts'
import type { ServedFiles } from './lab-server.ts'

/**
 * Serves a user's protocol file and its imports. The file is read for each request, so reloading the page
 * picks up edits.
 * @param file the path as the user typed it: `./my-protocol.ts`
 */
export function serveUserProtocol(files: ServedFiles, file: string): void {
  files.set(decodeURIComponent(userProtocolPath(file)), async () => {
    await init
    return Buffer.from(servedModule(files, file))
  })
}

/** The compiled module or, if that fails, a module that throws the reason. */
function servedModule(files: ServedFiles, file: string): string {
  try {
    const text = readText(file)
    if (!isSourceCode(file)) return text
    const entry = realpathSync(file)
    const build = buildOf({ entry, unusedImports: 'node', format: 'module' })
    const compiled = build.files[entry] as CompiledFile
    const complete = (specifier: string) =>
      completeImport(compiled, specifier, pathToFileURL(entry).href)
    const serve = (specifier: string) => servedImport(files, file, specifier, complete(specifier))
    return withServedImports(file, codeOf(compiled) ?? text, serve)
  } catch (error) {
    const reason = error instanceof UsageError ? error.message : `${file}: ${String(error)}`
    printNotice(`The lab cannot load a protocol: ${reason}`)
    return `throw new RangeError(${JSON.stringify(reason)})\n`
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

/** @param completed the specifier with its extension, and without an alias */
function servedImport(
  files: ServedFiles,
  file: string,
  specifier: string,
  completed: string,
): string {
  const library = libraryName(specifier)
  if (library !== undefined) {
    const part = libraryParts.find(
      (known) => specifier.replace(/^(@quorate\/core|quorate)/, '') === known,
    )
    if (part !== undefined) return serveLibrary(files, part, library)
  }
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
  serveUserProtocol(files, beside)
  return userProtocolPath(beside)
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
