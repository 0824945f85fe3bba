/** Finds what a test file uses by reading the code. It knows nothing of stages or layers, so it can judge them. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { posix, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const commandList = 'packages/cli/src/commands.ts'

const commandFiles = new Map(
  [
    ...readFileSync(commandList, 'utf8').matchAll(/^ {2}'?([\w-]+)'?: \{.*?import\('(.+?)'\)/gms),
  ].map(([, name, source = '']) => [name, posix.join(commandList, '..', source)]),
)

const imports =
  /^(?:(?:import|export) (?!type)[^'()=]*from |import )'([^']+)'|(?<!typeof )\bimport\('([^']+)'\)/gm
/** Such as `quorate('run', …)`, `quorateIn(folder, 'run', …)` and `start(['run', …])`. */
const commandCalls = /\b(?:quorate\w*\(|start\(\s*\[)\s*(?:\w+,\s*)?['`]([a-z-]+)[ '`]/g
const filesOutsideCode = /(?<=['`/])(?:(?:docs|examples|deploy|bench)\/[\w./-]+)(?=['`])/g

const found = new Map<string, string[]>()

function usedDirectlyBy(file: string): string[] {
  if (file === commandList || !/\.tsx?$/.test(file)) return []
  const code = readFileSync(file, 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '')
  const imported = [...code.matchAll(imports)].flatMap(([, fixed, lazy]) =>
    resolve(fixed ?? lazy ?? '', file),
  )
  if (!/\.test\.ts$|\/testing\//.test(file)) return imported
  const commands = [...code.matchAll(commandCalls)].flatMap(
    ([, name]) => commandFiles.get(name) ?? [],
  )
  const read = (code.match(filesOutsideCode) ?? []).filter((path) => existsSync(path))
  return [
    ...imported,
    ...commands,
    ...read.map((path) => (statSync(path).isFile() ? path : `${path}/any`)),
  ]
}

function resolve(specifier: string, file: string): string[] {
  if (specifier.startsWith('.'))
    return [posix.join(file, '..', specifier)].filter((path) => existsSync(path))
  if (!specifier.startsWith('@quorate/')) return []
  return [relative('.', fileURLToPath(import.meta.resolve(specifier))).replaceAll('\\', '/')]
}

/** The files that tests import, directly or not, the commands that they start, and the pages and examples that they name. */
export function filesUsedBy(testFiles: readonly string[]): Set<string> {
  const files = new Set(testFiles)
  for (const file of files) {
    if (!found.has(file)) found.set(file, usedDirectlyBy(file))
    for (const next of found.get(file) ?? []) files.add(next)
  }
  return files
}
