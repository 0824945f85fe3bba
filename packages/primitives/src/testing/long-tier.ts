import type { TestOptions } from 'vitest'

/**
 * The options of a test that is one of many cases, of which CI runs only some. The others run in the long tier.
 * See "Tests" in CONTRIBUTING.md.
 */
export function longUnless(runsInCi: boolean): TestOptions {
  return runsInCi ? {} : { tags: 'long' }
}
