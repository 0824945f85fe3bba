import type { TestRun } from '../index.ts'
import type { CoverageFact } from './coverage-facts.ts'
import { harnessFacts, recordHarness } from './harness-coverage.ts'

const logsOfRuns = new WeakMap<TestRun, CoverageLog>()

/** The log of the runner that made this run. Undefined if the run had no coverage. */
export function coverageLogOf(run: TestRun): CoverageLog | undefined {
  return logsOfRuns.get(run)
}

/** What one thread has learned about the user's functions during a test, from its hosts and from its own harness. */
export class CoverageLog {
  /** By their JSON, in the order in which they became known. */
  readonly #facts = new Map<string, CoverageFact>()
  readonly #stopRecording = recordHarness()
  #taken = 0
  #isClosed = false

  get facts(): CoverageFact[] {
    return [...this.#facts.values()]
  }

  addRun(run: TestRun, ofHosts: readonly CoverageFact[]): void {
    logsOfRuns.set(run, this)
    this.add(ofHosts)
  }

  /** The facts that are new since the previous call. Call it after a run's properties were checked. */
  takeNewFacts(seed: number): CoverageFact[] {
    this.add(harnessFacts() ?? [{ kind: 'lost host', seed, host: 'the harness' }])
    const fresh = this.facts.slice(this.#taken)
    this.#taken = this.#facts.size
    return fresh
  }

  close(): void {
    if (!this.#isClosed) this.#stopRecording()
    this.#isClosed = true
  }

  add(facts: readonly CoverageFact[]): void {
    for (const fact of facts) this.#facts.set(JSON.stringify(fact), fact)
  }
}
