/** The compiled files of the jobs in this thread. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { type CompiledFile, type CompiledFiles, codeOf } from './build-types.ts'
import { buildOf, type CachedBuild } from './cached-build.ts'
import { changedInput } from './compiler/inputs.ts'
import { ownConditions } from './conditions.ts'
import { isTypeScript } from './file-kinds.ts'

/** A copy of a user's file that is about to be loaded. */
export interface NewCopy {
  readonly query: string
  /** Absent if the file imports no TypeScript, as far as can be told. */
  readonly build: CachedBuild | undefined
}

/** By the path of each of their files. */
const builds = new Map<string, NewCopy>()
let latestQuery = ''

/** Adds the build of a copy, and drops the builds that an edit has outdated. */
export function beginCopy(copy: NewCopy): void {
  const earlier = [...new Set(builds.values())]
  const outdated = new Set(earlier.filter(({ build }) => changedInput(build?.inputs ?? [])))
  for (const [path, one] of builds) if (outdated.has(one)) builds.delete(path)
  for (const path of Object.keys(copy.build?.files ?? {})) builds.set(path, copy)
  latestQuery = copy.query
}

function find(path: string): CompiledFile | undefined {
  return builds.get(path)?.build?.files[path]
}

export const jobFiles: CompiledFiles = {
  find,
  get(path, format) {
    const known = format === undefined && find(path)
    if (known) return known
    const build = buildOf({ entry: path, unusedImports: 'node', conditions: ownConditions, format })
    const copy = { query: latestQuery, build }
    for (const one of Object.keys(build.files)) if (!builds.has(one)) builds.set(one, copy)
    return build.files[path] as CompiledFile
  },
}

/** A CommonJS module has no URL with a query, so this tells to which copy its `import()` belongs. */
export function queryOfCommonJs(path: string): string | undefined {
  return find(path)?.format === 'commonjs' ? builds.get(path)?.query : undefined
}

/** A user's file as V8 has compiled it, so that it contains the source of each of its functions. */
export function compiledCode(path: string): string {
  const file = isTypeScript(path) ? jobFiles.get(resolve(path)) : find(resolve(path))
  const code = file && codeOf(file)
  return code ?? readFileSync(path, 'utf8').replace(/^\ufeff/, '')
}
