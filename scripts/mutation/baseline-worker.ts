/** Runs every search on the unmutated protocol, and records which code each one executes. */

import { Session } from 'node:inspector/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parentPort, workerData } from 'node:worker_threads'
import { type Branch, type Coverage, coverageOf, unreachedBranches } from './coverage.ts'
import type { Mutant } from './mutants.ts'
import type { SearchName } from './searches.ts'
import { repository, type SourceFile } from './source-files.ts'

export interface BaselineTask {
  readonly protocol: string
  readonly runs: number
  readonly files: readonly SourceFile[]
  readonly mutants: readonly Mutant[]
}

export interface BaselineSearch {
  readonly name: SearchName
  readonly fingerprint: string
  /** The ids of the mutants whose code it executes. It is deterministic, so it cannot detect any other. */
  readonly reaches: readonly string[]
}

export interface Baseline {
  readonly searches: readonly BaselineSearch[]
  readonly unreached: readonly Branch[]
}

const { protocol, runs, files, mutants } = workerData as BaselineTask
const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
// V8 counts blocks only in code that is compiled after coverage has started.
const { search, searchNames } = await import('./searches.ts')

const total = new Map(files.map(({ path, text }) => [path, new Uint8Array(text.length)]))
const reachedWhileLoading = await takeCoverage()
const searches: BaselineSearch[] = []
for (const name of searchNames(protocol, runs)) {
  const running = search(protocol, name)
  let step = running.next()
  while (!step.done) step = running.next()
  const { failure, fingerprint } = step.value
  if (failure !== undefined) {
    throw new Error(`${protocol} fails without a mutation, in ${JSON.stringify(name)}: ${failure}`)
  }
  searches.push({ name, fingerprint, reaches: [...reachedWhileLoading, ...(await takeCoverage())] })
}
const unreached = files.flatMap((file) => unreachedBranches(file, total.get(file.path) as Coverage))
parentPort?.postMessage({ searches, unreached } satisfies Baseline)

/** Adds what was executed since the last call to the total, and returns the mutants that lie in it. */
async function takeCoverage(): Promise<string[]> {
  const { result } = await session.post('Profiler.takePreciseCoverage')
  return [...total].flatMap(([path, sum]) => {
    const url = pathToFileURL(join(repository, path)).href
    const coverage = coverageOf(sum.length, result.find((one) => one.url === url)?.functions ?? [])
    coverage.forEach((executed, offset) => {
      if (executed) sum[offset] = 1
    })
    return mutants
      .filter((one) => one.path === path && coverage.subarray(one.start, one.end).includes(1))
      .map(({ id }) => id)
  })
}
