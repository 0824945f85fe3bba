/** Keeps builds on disk, since loading the compiler takes longer than most commands need to start. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Build, BuildRequest } from './build-types.ts'
import { CachedFile } from './cached-file.ts'
import { compile } from './compiler/compile.ts'
import { changedInput, type Input, Inputs } from './compiler/inputs.ts'
import { isCheckout } from './library-name.ts'

export interface CachedBuild extends Build {
  /** All that the compiler has read, or has looked for. */
  readonly inputs: readonly Input[]
}

export function buildOf(request: BuildRequest): CachedBuild {
  const file = new CachedFile([import.meta.url, request], '.json')
  const cached = currentBuildIn(file)
  if (cached) return cached
  const inputs = new Inputs()
  for (const path of filesOfCompiler()) inputs.readFile(path)
  const build = { ...compile(request, inputs), inputs: inputs.recorded }
  file.write(JSON.stringify(build))
  return build
}

/** Another version of Quorate may compile differently. */
function filesOfCompiler(): string[] {
  if (!isCheckout) return [fileURLToPath(new URL('code-hash', import.meta.url))]
  const folder = fileURLToPath(new URL('compiler', import.meta.url))
  return readdirSync(folder).map((name) => join(folder, name))
}

function currentBuildIn(file: CachedFile): CachedBuild | undefined {
  try {
    const build: CachedBuild = JSON.parse(String(file.read()))
    return changedInput(build.inputs) === undefined ? build : undefined
  } catch {
    // There is no such file, or a power loss has damaged it.
    return undefined
  }
}
