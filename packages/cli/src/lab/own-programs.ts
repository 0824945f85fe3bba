import { existsSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { libraryParts, ownProgramPath } from '@quorate/lab'
import { init, parse } from 'es-module-lexer'
import { readText } from '../input/text-file.ts'
import { UsageError } from '../process/exit-codes.ts'
import { libraryName } from '../user-files/library-name.ts'
import { withoutTypes } from '../user-files/without-types.ts'
import type { ServedFiles } from './lab-server.ts'

/**
 * Serves the program of a protocol in a file to the page, and what it imports. It is read anew at each
 * visit, so that a page that is loaded again shows the latest.
 * @param file as it was typed: `./my-protocol.ts`
 */
export function serveOwnProgram(files: ServedFiles, file: string): void {
  files.set(decodeURIComponent(ownProgramPath(file)), async () => {
    await init
    return Buffer.from(servedProgram(files, file))
  })
}

/** The program without its types, or one that says why it cannot be had. */
function servedProgram(files: ServedFiles, file: string): string {
  try {
    const text = readText(file)
    return withServedImports(files, file, /\.[cm]?ts$/i.test(file) ? withoutTypes(text) : text)
  } catch (error) {
    const reason = error instanceof UsageError ? error.message : `${file}: ${String(error)}`
    return `throw new RangeError(${JSON.stringify(reason)})\n`
  }
}

/** Leads each import to where the page finds it. */
function withServedImports(files: ServedFiles, file: string, program: string): string {
  let served = ''
  let end = 0
  for (const { n: specifier, s: from, e: to } of parse(program, file)[0]) {
    if (specifier === undefined) continue
    const path = `/${servedImport(files, file, specifier)}`
    // The quotes belong to the place of `import('it')`, and not to that of `import 'it'`.
    served += program.slice(end, from) + (/^['"`]/.test(program[from] ?? '') ? `'${path}'` : path)
    end = to
  }
  return served + program.slice(end)
}

function servedImport(files: ServedFiles, file: string, specifier: string): string {
  const library = libraryName(specifier)
  if (library !== undefined) {
    const part = libraryParts.find(
      (known) => specifier.replace(/^(@quorate\/core|quorate)/, '') === known,
    )
    if (part !== undefined) return serveLibrary(files, part, library)
  }
  if (!/^\.\.?\//.test(specifier)) {
    const parts = libraryParts.map((part) => `quorate${part}`).join(', ')
    throw new UsageError(
      `${file} imports ${specifier}: in the browser a protocol has ${parts} and the files beside it`,
    )
  }
  const folder = dirname(file)
  const beside = `${folder}/${relative(folder, resolve(folder, specifier))}`
  if (!existsSync(beside)) throw new UsageError(`${file} imports ${specifier}, which is not there`)
  serveOwnProgram(files, beside)
  return ownProgramPath(beside)
}

/**
 * Serves the names of a part of the library. The library itself is in the page: what is behind the names
 * comes from `own-protocol.ts` of the lab.
 */
function serveLibrary(files: ServedFiles, part: string, name: string): string {
  const path = `own/quorate${part}.js`
  files.set(path, async () => {
    const names = Object.keys(await import(name)).join(', ')
    return Buffer.from(`export const { ${names} } = await quorateLibrary('${part}')\n`)
  })
  return path
}
