import './source-resolution.ts'
import fc from 'fast-check'
import { afterAll, afterEach } from 'vitest'
import { sampleIfDue, takeProcessorSeconds } from './processor-time.ts'

/**
 * Random tests try the same cases in every run, so that what fails for one fails for all.
 * `QUORATE_TEST_SEED=2 npx vitest run` tries others; the tests must pass with any.
 */
fc.configureGlobal({ seed: Number(process.env.QUORATE_TEST_SEED ?? 1) })

afterEach(() => sampleIfDue())

// This hook is registered first, so it runs after the file's own hooks.
/* oxlint-disable no-empty-pattern */
// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern for the fixtures.
afterAll(({}, file) => {
  // `scripts/ci/reporter.ts` reads this.
  Object.assign(file.meta, { processorSeconds: takeProcessorSeconds() })
})
