/** Loads a protocol with one mutation, and searches until something fails or the budget is spent. */

import { readFileSync } from 'node:fs'
import { parentPort, workerData } from 'node:worker_threads'
import type { BaselineSearch } from './baseline-worker.ts'
import type { Mutant } from './mutants.ts'
import type { Search } from './searches.ts'
import { replaceSources, urlOf } from './source-files.ts'

export interface MutantTask {
  readonly protocol: string
  readonly mutant: Mutant
  /** The searches that execute the mutated code. */
  readonly searches: readonly BaselineSearch[]
  readonly budgetSeconds: number
}

export type MutantResult =
  | { readonly status: 'killed'; readonly by: 'check' | 'chaos'; readonly because: string }
  /** The mutant does not load, never returns, or runs out of memory. */
  | { readonly status: 'crashed'; readonly because: string }
  /** `differs`: some search saw other traces or states than without the mutation. */
  | { readonly status: 'survived'; readonly differs: boolean }
  | { readonly status: 'not reached' }

const { protocol, mutant, searches, budgetSeconds } = workerData as MutantTask
const text = readFileSync(new URL(urlOf(mutant.path)), 'utf8')
replaceSources([
  {
    path: mutant.path,
    text: text.slice(0, mutant.start) + mutant.replacement + text.slice(mutant.end),
  },
])
const { search } = await import('./searches.ts')
parentPort?.postMessage(searchWithinBudget())

/**
 * The model checker and chaos get equal shares of the budget. The worlds take turns, so that a large
 * one cannot hide a short counterexample in the next.
 */
function searchWithinBudget(): MutantResult {
  const all = searches.map((baseline) => ({ baseline, running: search(protocol, baseline.name) }))
  type Queue = { readonly baseline: BaselineSearch; readonly running: Search }[]
  const queues: Record<'check' | 'chaos', Queue> = {
    check: all.filter(({ baseline }) => 'world' in baseline.name),
    chaos: all.filter(({ baseline }) => 'seed' in baseline.name),
  }
  const spentSeconds = { check: 0, chaos: 0 }
  let differs = false
  while (spentSeconds.check + spentSeconds.chaos < budgetSeconds) {
    const isBehind = spentSeconds.check <= spentSeconds.chaos || queues.chaos.length === 0
    const by = isBehind && queues.check.length > 0 ? 'check' : 'chaos'
    const next = queues[by].shift()
    if (!next) break
    const before = process.threadCpuUsage()
    const step = next.running.next()
    const { user, system } = process.threadCpuUsage(before)
    spentSeconds[by] += (user + system) / 1e6
    if (!step.done) queues[by].push(next)
    else if (step.value.failure) return { status: 'killed', by, because: step.value.failure }
    else differs ||= step.value.fingerprint !== next.baseline.fingerprint
  }
  return { status: 'survived', differs }
}
