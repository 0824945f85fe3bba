import { existsSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, normalize } from 'node:path'
import type { Unsupported } from '../lockstep/adapter.ts'
import { type GoSource, goFilesIn, runGo } from './go-build.ts'

const advice = 'give its source folder to --bin'

/** Whether Go's linker made this file. */
export function isGoBinary(bytes: Buffer): boolean {
  return bytes.includes('\xff Go buildinf:', 0, 'latin1')
}

/** Finds the source of a native Go program, provided that it has not changed since the build. */
export async function sourceOfBinary(
  bin: string,
  bytes: Buffer,
  signal: AbortSignal,
): Promise<GoSource | Unsupported> {
  const name = basename(bin)
  const info = await runGo(['version', '-m', bin], dirname(bin), signal)
  if ('error' in info) {
    return { unsupported: `Virtual time must compile ${name} again, but ${info.error}.` }
  }
  const setting = (key: string) => new RegExp(`^\\t${key}(.*)$`, 'm').exec(info.stdout)?.[1]
  if (setting('build\t-ldflags=')?.includes('-X')) {
    return {
      unsupported: `${name} was linked with -X, which virtual time does not repeat: ${advice}.`,
    }
  }
  const tags = setting('build\t-tags=')?.split(',') ?? []
  const files = sourceFilesIn(bytes)
  const mainFile = files.find(hasMainFunction)
  if (mainFile === undefined) {
    return { unsupported: `The source of ${name} was not found where it was compiled: ${advice}.` }
  }
  // This is the path of a program that was built from a list of files, not from a package.
  const isFromFiles = setting('path\t') === 'command-line-arguments'
  const builtMs = statSync(bin).mtimeMs
  const inputs = isFromFiles ? files : wholePackagesOf(files)
  const changed = inputs.find((file) => statSync(file).mtimeMs > builtMs)
  if (changed !== undefined) {
    return { unsupported: `${changed} is newer than ${name}: build it again, or ${advice}.` }
  }
  const folder = dirname(mainFile)
  const beside = files.filter((file) => dirname(file) === folder).map((file) => basename(file))
  return { folder, targets: isFromFiles ? beside : ['.'], tags }
}

/** The files in the binary's file table, which it keeps for stack traces, that exist on this machine. */
function sourceFilesIn(bytes: Buffer): string[] {
  const files = new Set<string>()
  for (let end = bytes.indexOf('.go\0'); end >= 0; end = bytes.indexOf('.go\0', end + 1)) {
    const path = bytes.toString('utf8', bytes.lastIndexOf(0, end) + 1, end + '.go'.length)
    if (isAbsolute(path) && existsSync(path)) files.add(normalize(path))
  }
  return [...files].sort()
}

/** The file table lacks files with only constants and types. */
function wholePackagesOf(files: readonly string[]): string[] {
  const folders = new Set(files.map((file) => dirname(file)))
  return [...folders].flatMap((folder) => goFilesIn(folder).map((name) => join(folder, name)))
}

function hasMainFunction(file: string): boolean {
  const text = readFileSync(file, 'utf8')
  return /^package main\b/m.test(text) && /^func main\(/m.test(text)
}
