/**
 * Runs every search on the unmutated protocol, and records which mutants' code each one executes. It uses
 * Stryker's counters: V8's coverage misses calls of optimised functions between two of its reports.
 */

import { parentPort, workerData } from 'node:worker_threads'
import type { InstrumentedSource } from './mutants.ts'
import type { SearchName } from './searches.ts'
import { replaceSources } from './source-files.ts'

export interface BaselineTask {
  readonly protocol: string
  readonly runs: number
  readonly source: InstrumentedSource
}

export interface BaselineSearch {
  readonly name: SearchName
  readonly fingerprint: string
  /** The ids of the mutants whose code it executes. It is deterministic, so it cannot detect any other. */
  readonly reaches: readonly string[]
}

const { protocol, runs, source } = workerData as BaselineTask
/** Instrumented code counts in here, by counter: in `static` until a test id is set. */
const stryker = {
  currentTestId: undefined as string | undefined,
  mutantCoverage: { static: {}, perTest: {} as { [testId: string]: object } },
}
Object.assign(globalThis, { __stryker__: stryker })
replaceSources(source.files)
const { completeSearch, searchNames } = await import('./searches.ts')

const searches = searchNames(protocol, runs).map((name): BaselineSearch => {
  const testId = JSON.stringify(name)
  stryker.currentTestId = testId
  const { failure, fingerprint } = completeSearch(protocol, name)
  if (failure) throw new Error(`${protocol} fails without a mutation, in ${testId}: ${failure}`)
  const counters = Object.keys({
    ...stryker.mutantCoverage.static,
    ...stryker.mutantCoverage.perTest[testId],
  })
  return {
    name,
    fingerprint,
    reaches: counters.flatMap((counter) => source.mutantsByCounter.get(counter) ?? []),
  }
})
parentPort?.postMessage(searches)
