import { existsSync, readFileSync } from 'node:fs'
import { compile, isSourceCode } from '../../../user-files/compile.ts'
import { filesNamedBy } from '../javascript/loader-options.ts'
import type { NodeProgram } from './messages.ts'

const simpleModule =
  /^(\.|(node:)?(assert|buffer|crypto|events|fs|path|process|readline|stream|timers|util)(\/|$))/
const staticImport = /\b(?:from|import|require\s*\()\s*['"]([^'"\n]*)/g
/** Ways to load code, or to reach shared objects, that a search of the text cannot follow. */
const reflection =
  /\b(import\s*\(|require\s*\(\s*[^'"\s]|(eval|Function|global|globalThis|getBuiltinModule|prototype|__proto__)\b)/

/**
 * Whether the text of a program shows that the fast path runs it as a process would. That is so if it has no sockets,
 * imports only its own files and simple modules of Node.js, and does not mix ES modules with CommonJS.
 */
export function isSelfContained({ launch, host }: NodeProgram): boolean {
  const paths = filesNamedBy(launch.script)
  if (host || !paths.every((path) => isSourceCode(path) && existsSync(path))) return false
  const files = paths.map((path) => compile(path, readFileSync(path, 'utf8')))
  return files.every(
    ({ format, code }) =>
      format === files[0]?.format &&
      !reflection.test(code) &&
      [...code.matchAll(staticImport)].every(([, specifier = '']) => simpleModule.test(specifier)),
  )
}
