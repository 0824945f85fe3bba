import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

/** The content of a folder, by relative path. */
export type Files = ReadonlyMap<string, Buffer>

/** Leaves out locks, which belong to a process. A copy of one would name this process, which still runs. */
export function readFiles(folder: string): Files {
  if (!existsSync(folder)) return new Map()
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('lock'))
    .map((entry) => join(entry.parentPath, entry.name))
  return new Map(paths.sort().map((path) => [relative(folder, path), readFileSync(path)]))
}

export function writeFiles(folder: string, files: Files): string {
  mkdirSync(folder, { recursive: true })
  for (const [name, bytes] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), bytes)
  }
  return folder
}

export function areEqual(left: Files, right: Files): boolean {
  return (
    left.size === right.size && [...left].every(([name, bytes]) => right.get(name)?.equals(bytes))
  )
}

/** The name of a file without its number. */
export function kindOf(name: string): string {
  return name.replace(/\d+/, 'N')
}
