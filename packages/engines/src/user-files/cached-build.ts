/** Keeps builds on disk, since loading the compiler takes longer than most commands need to start. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { createHash, randomUUID } from 'node:crypto'
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Build, BuildRequest } from './build.ts'
import { cacheFolder, cacheFolderPath } from './cache-folder.ts'
import { compile } from './compiler/compile.ts'
import { changedInput, type Input, Inputs } from './compiler/inputs.ts'
import { isCheckout } from './library-name.ts'

export interface CachedBuild extends Build {
  /** All that the compiler has read, or has looked for. */
  readonly inputs: readonly Input[]
}

/** The import of a system's file may write nothing, but the cache is not written on its behalf. */
const outsideAnyImport = AsyncLocalStorage.snapshot()

export function buildOf(request: BuildRequest): CachedBuild {
  const key = JSON.stringify([import.meta.url, request])
  const name = `${createHash('sha256').update(key).digest('hex').slice(0, 32)}.json`
  const cached = readBuild(name)
  if (cached) return cached
  const inputs = new Inputs()
  for (const path of filesOfCompiler()) inputs.readFile(path)
  const build = { ...compile(request, inputs), inputs: inputs.recorded }
  outsideAnyImport(() => writeBuild(name, build))
  return build
}

/** Another version of Quorate may compile differently. */
function filesOfCompiler(): string[] {
  if (!isCheckout) return [fileURLToPath(new URL('code-hash', import.meta.url))]
  const folder = fileURLToPath(new URL('compiler', import.meta.url))
  return readdirSync(folder).map((name) => join(folder, name))
}

function readBuild(name: string): CachedBuild | undefined {
  try {
    const path = join(cacheFolderPath('typescript'), name)
    const build: CachedBuild = JSON.parse(readFileSync(path, 'utf8'))
    return changedInput(build.inputs) === undefined ? build : undefined
  } catch {
    return undefined
  }
}

function writeBuild(name: string, build: CachedBuild): void {
  try {
    const folder = cacheFolder('typescript')
    const unfinished = join(folder, randomUUID())
    writeFileSync(unfinished, JSON.stringify(build))
    renameSync(unfinished, join(folder, name))
  } catch {
    // Without a home folder to write to, every run compiles.
  }
}
