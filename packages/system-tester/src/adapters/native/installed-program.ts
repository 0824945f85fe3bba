// What the ready roles that run one of the user's installed servers have in common.

import { execFile } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import { promisify } from 'node:util'
import { isExecutable } from '../launch/launch.ts'
import { isLinkedWithGlibc } from './preload-library.ts'

export interface InstalledServer {
  readonly path: string
  /** Such as `Redis 7.0.15 (build 3f20e06e76a2b578)`. */
  readonly description: string
}

/** Why a program will not do, in words that follow its path. */
export interface ProgramProblem {
  readonly problem: string
}

const versionTimeoutMs = 30_000

/** The first of these programs that is on the `PATH`, or else in one of the other folders. */
export function findProgram(
  names: readonly string[],
  otherFolders: readonly string[] = [],
): string | undefined {
  const folders = [...(process.env.PATH ?? '').split(delimiter), ...otherFolders]
  return names
    .flatMap((name) => folders.map((folder) => resolve(folder, name)))
    .find((path) => isExecutable(path) && statSync(path).isFile())
}

/**
 * Runs a server with `--version`, if it can have virtual time.
 * @param marker a text that the server's own binary contains
 * @param pattern matches the output, and its first group is the version
 */
export async function versionOf(
  path: string,
  { marker, pattern, minVersion }: { marker: string; pattern: RegExp; minVersion: string },
  signal: AbortSignal,
): Promise<RegExpExecArray | ProgramProblem> {
  const bytes = readFileSync(path)
  // A wrapper is never run, since it could start a server with options of its own, and so with a real port.
  if (!bytes.includes(marker))
    return {
      problem: 'is a wrapper, such as a script or a snap, and virtual time needs the server itself',
    }
  if (!isLinkedWithGlibc(bytes))
    return { problem: 'is not dynamically linked with glibc, which virtual time needs' }
  const options = { signal, timeout: versionTimeoutMs }
  const text = await promisify(execFile)(path, ['--version'], options).then(
    ({ stdout }) => stdout,
    (error: Error & { stderr?: string }) => error.stderr || error.message,
  )
  signal.throwIfAborted()
  const match = pattern.exec(text)
  if (!match?.[1])
    return { problem: `did not print its version (${text.trim().split('\n', 1)[0]})` }
  if (match[1].localeCompare(minVersion, 'en', { numeric: true }) < 0)
    return { problem: `has version ${match[1]}, and virtual time needs ${minVersion} or later` }
  return match
}

/** Unsets the user's variables, such as the locale, which would change what a server does. */
export function withoutUserVariables(): { [name: string]: undefined } {
  const inherited = Object.keys(process.env).filter((name) => name !== 'LD_LIBRARY_PATH')
  return Object.fromEntries(inherited.map((name) => [name, undefined]))
}

/** Only a server that has ignored the library writes to its real standard output. */
export const ignoredLibrary =
  'runs a server that ignored LD_PRELOAD, which virtual time needs. Use a server without setuid or file capabilities, and an XDG_CACHE_HOME that is not mounted with noexec'

export function serverNote(service: string, { description, path }: InstalledServer): string {
  return `The service ${service} is ${description}, at ${path}. A seed repeats only with that build.`
}
