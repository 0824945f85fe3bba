import { execFile } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import { promisify } from 'node:util'
import { isExecutable } from '../launch/launch.ts'
import type { Unsupported } from '../lockstep/adapter.ts'
import { isLinkedWithGlibc } from '../native/preload-library.ts'

export interface InstalledServer {
  readonly path: string
  /** Such as `Redis 7.0.15 (build 3f20e06e76a2b578)`. */
  readonly description: string
}

const installation =
  'with `apt install redis-server`, `dnf install valkey` or `conda install -c conda-forge redis-server`'
const versionTimeoutMs = 30_000

/** The `redis-server` on the `PATH`, or else the `valkey-server`. */
export async function installedServer(signal: AbortSignal): Promise<InstalledServer | Unsupported> {
  if (process.platform !== 'linux')
    return { unsupported: 'The service redis needs Linux: run the test in a container, or in WSL.' }
  const folders = (process.env.PATH ?? '').split(delimiter)
  const path = ['redis-server', 'valkey-server']
    .flatMap((name) => folders.map((folder) => resolve(folder, name)))
    .find((one) => isExecutable(one) && statSync(one).isFile())
  if (path === undefined)
    return {
      unsupported: `The service redis needs redis-server or valkey-server on the PATH: install one ${installation}.`,
    }
  const description = await describe(path, signal)
  if (typeof description === 'string') return { path, description }
  return {
    unsupported: `${path} ${description.problem}. Install a server ${installation}, and put its folder first on the PATH.`,
  }
}

async function describe(path: string, signal: AbortSignal): Promise<string | { problem: string }> {
  const bytes = readFileSync(path)
  // A wrapper is never run, since it could start a server with options of its own, and so with a real port.
  if (!bytes.includes('redis_version:'))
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
  const [, version, build] = / v=(\S+).* build=(\w+)/.exec(text) ?? []
  if (version === undefined)
    return { problem: `did not print its version (${text.trim().split('\n', 1)[0]})` }
  if (version.localeCompare('6.2', 'en', { numeric: true }) < 0)
    return { problem: `has version ${version}, and virtual time needs 6.2 or later` }
  return `${text.startsWith('Redis') ? 'Redis' : 'Valkey'} ${version} (build ${build})`
}
