/** Finds what a file uses by reading the code. It knows nothing of stages or layers, so it can judge the table of stages. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { posix, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseSync } from 'rolldown/utils'
import { memoized } from '../../../packages/primitives/src/testing/memoized.ts'

/** One export of a file. The name `*` means the whole file. */
interface Use {
  readonly file: string
  readonly name: string
}

interface Module {
  /** What its own code uses. */
  readonly uses: readonly Use[]
  readonly ownNames: readonly string[]
  /** The names that it exports from other files. */
  readonly reexports: ReadonlyMap<string, Use>
  /** The files of its `export * from`. */
  readonly reexportedFiles: readonly string[]
}

const whole = (file: string): Use => ({ file, name: '*' })

const commandList = 'packages/cli/src/commands.ts'

const commandFiles = new Map(
  [
    ...readFileSync(commandList, 'utf8').matchAll(/^ {2}'?([\w-]+)'?: \{.*?import\('(.+?)'\)/gms),
  ].map(([, name, source = '']) => [name, posix.join(commandList, '..', source)]),
)

/** Such as `quorate('run', …)`, `quorateIn(folder, 'run', …)` and `start(['run', …])`. */
const commandCalls = /\b(?:quorate\w*\(|start\(\s*\[)\s*(?:\w+,\s*)?['`]([a-z-]+)[ '`]/g
const filesOutsideCode = /(?<=['`/])(?:(?:docs|examples|deploy|bench)\/[\w./-]+)(?=['`])/g
/** The program of a thread or a process lies beside the file that starts it. */
const siblingPrograms = /\b(?:workerFile\(|siblingModule\(import\.meta\.url, )'([\w-]+)'/g

/** What the given files import, directly or not, the programs and commands that they start, and the pages that they name. */
export function filesUsedBy(files: readonly string[]): Set<string> {
  const keyOf = ({ file, name }: Use) => `${name} ${file}`
  const uses = new Map(files.map(whole).map((use) => [keyOf(use), use]))
  for (const use of uses.values()) for (const next of usedBy(use)) uses.set(keyOf(next), next)
  return new Set([...uses.values()].map(({ file }) => file))
}

/** An entry point loads most of its package, so only the file that defines the imported name counts. */
function usedBy({ file, name }: Use): readonly Use[] {
  const { uses, ownNames, reexports, reexportedFiles } = moduleOf(file)
  if (name === '*') return [...uses, ...reexports.values(), ...reexportedFiles.map(whole)]
  if (ownNames.includes(name)) return uses
  const source = reexports.get(name)
  if (source !== undefined) return [source]
  return reexportedFiles.map((other) => ({ file: other, name })).filter(isExported)
}

function isExported({ file, name }: Use): boolean {
  const { ownNames, reexports, reexportedFiles } = moduleOf(file)
  return (
    ownNames.includes(name) ||
    reexports.has(name) ||
    reexportedFiles.some((other) => isExported({ file: other, name }))
  )
}

const moduleOf = memoized(readModule)

function readModule(file: string): Module {
  // The list of commands imports each of them, but only when it is called.
  const code = file !== commandList && /\.tsx?$/.test(file) ? readFileSync(file, 'utf8') : ''
  const { staticImports, staticExports, dynamicImports } = parseSync(file, code).module
  const from = (specifier: string, name: string | null = null): Use[] =>
    resolve(specifier, file).map((other) => ({ file: other, name: name ?? '*' }))
  const imported = staticImports.flatMap(({ moduleRequest: { value }, entries }) =>
    entries.length === 0
      ? from(value)
      : entries.flatMap(({ isType, importName }) => (isType ? [] : from(value, importName.name))),
  )
  const importedLater = dynamicImports.flatMap(({ moduleRequest: { start, end } }) =>
    from(code.slice(start + 1, end - 1)),
  )
  const ownNames: string[] = []
  const reexports = new Map<string, Use>()
  const reexportedFiles: string[] = []
  for (const entry of staticExports.flatMap(({ entries }) => entries)) {
    const { isType, moduleRequest, importName, exportName } = entry
    if (isType) continue
    if (moduleRequest === null) ownNames.push(exportName.name ?? 'default')
    for (const use of from(moduleRequest?.value ?? '', importName.name)) {
      if (exportName.name === null) reexportedFiles.push(use.file)
      else reexports.set(exportName.name, use)
    }
  }
  const uses = [...imported, ...importedLater, ...filesNamedIn(file, code).map(whole)]
  return { uses, ownNames, reexports, reexportedFiles }
}

function filesNamedIn(file: string, code: string): string[] {
  const programs = [...code.matchAll(siblingPrograms)].flatMap(([, name]) =>
    resolve(`./${name}.ts`, file),
  )
  if (!/\.test\.ts$|\/testing\//.test(file)) return programs
  const withoutComments = code.replace(/^\s*(\/\/|\/?\*).*/gm, '')
  const commands = [...withoutComments.matchAll(commandCalls)].flatMap(
    ([, name]) => commandFiles.get(name) ?? [],
  )
  const read = (withoutComments.match(filesOutsideCode) ?? [])
    .filter((path) => existsSync(path))
    .map((path) => (statSync(path).isFile() ? path : `${path}/any`))
  return [...programs, ...commands, ...read]
}

function resolve(specifier: string, file: string): string[] {
  if (specifier.startsWith('.'))
    return [posix.join(file, '..', specifier)].filter((path) => existsSync(path))
  if (!specifier.startsWith('@quorate/')) return []
  return [relative('.', fileURLToPath(import.meta.resolve(specifier))).replaceAll('\\', '/')]
}
