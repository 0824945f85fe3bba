/**
 * The compiled files of a node of `quorate test`. The harness has put the builds into a folder, so a node never loads
 * the compiler. If a node computes the name of a file, a separate process adds that file's build to the folder.
 */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Build, BuildRequest, CompiledFile, CompiledFiles } from './build-types.ts'
import { isCheckout } from './library-name.ts'
import { realSpawnSync } from './real-spawn.ts'

/** Taken before the program can change it. The user's preloads are not meant for the compiler. */
const environment = { ...process.env, NODE_OPTIONS: undefined }

/** What the loader of a node needs to know. */
export interface ProgramScope {
  readonly kind: 'program'
  /** The folder with the builds. */
  readonly folder: string
  /** The names of the program's builds in it. If several have a file, the first one counts. */
  readonly builds: readonly string[]
  /** The options for a file that is in none of them. */
  readonly request: Omit<BuildRequest, 'entry'>
  /** The URL of the folder from which `--import` is resolved. */
  readonly project: string
}

export function buildName(request: BuildRequest): string {
  return `${createHash('sha256').update(JSON.stringify(request)).digest('hex').slice(0, 16)}.json`
}

export function programFiles(scope: ProgramScope, onBuild?: (build: Build) => void): CompiledFiles {
  const read = (name: string): Build => {
    const build = JSON.parse(readFileSync(join(scope.folder, name), 'utf8'))
    onBuild?.(build)
    return build
  }
  const builds = scope.builds.map(read)
  const inAskedFormat: Build[] = []
  const find = (path: string) => findIn(builds, path)
  return {
    find,
    get(path, format) {
      const known = format === undefined ? find(path) : findIn(inAskedFormat, path)
      if (known) return known
      const request = { ...scope.request, entry: path, format }
      const name = buildName(request)
      if (!existsSync(join(scope.folder, name))) compileElsewhere(request, scope.folder)
      const build = read(name)
      builds.push(build)
      if (format !== undefined) inAskedFormat.push(build)
      return build.files[path] as CompiledFile
    },
  }
}

function findIn(builds: readonly Build[], path: string): CompiledFile | undefined {
  return builds.find(({ files }) => files[path])?.files[path]
}

function compileElsewhere(request: BuildRequest, folder: string): void {
  const worker = new URL(`compile-worker.${isCheckout ? 'ts' : 'js'}`, import.meta.url)
  const args = [fileURLToPath(worker), folder, JSON.stringify(request)]
  const { status, stderr, error } = realSpawnSync()(process.execPath, args, { env: environment })
  if (status !== 0)
    throw new Error(`${request.entry} could not be compiled: ${String(error ?? stderr)}`)
}
