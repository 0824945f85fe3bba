import { join } from 'node:path'
import type { CheckOptions } from 'quorate/engines'
import { expect } from 'vitest'
import { engines } from '../../../packages/cli/src/testing/bundled-engines.ts'

/** A protocol whose verdict follows from a published theorem, and not from our own definitions. */
export type TextbookCase = {
  /** Relative to `tests/textbook/protocols`. The file's header gives the source and the system model. */
  readonly file: string
  readonly theorem: string
  /** The options with which CI checks the case. A costly case has no options if a cheaper one needs the same search and faults. */
  readonly cheap?: CheckOptions
} & (
  | {
      readonly verdict: 'held'
      /** Even the smallest cluster has too many states for a proof. */
      readonly mayBeInconclusive?: true
    }
  | { readonly verdict: 'violated'; readonly property: string }
)

export const modelChecker: CheckOptions = { steps: 0 }
/** All three searches, with short simulations. */
export const fewSteps: CheckOptions = { steps: 2_000 }
/** For a violation that only the deep search finds. The search stops there, long before its limit. */
export const deepSearch: CheckOptions = { search: 'deep', steps: 200_000 }
/** For a violation that smaller budgets miss. */
export const untilViolation: CheckOptions = {}
/** For a correct protocol whose proof takes too long for CI. */
export const sampled: CheckOptions = { search: 'deep', steps: 5_000 }

/** Checks the case's file, and fails unless the report agrees with the theorem. */
export async function expectVerdict(textbookCase: TextbookCase, options: CheckOptions) {
  const file = join(import.meta.dirname, '../protocols', textbookCase.file)
  const { verdict, because, properties } = await engines.check(file, options)
  if (textbookCase.verdict === 'violated') {
    const violated = properties.filter(({ held }) => !held).map(({ name }) => name)
    expect(verdict, because).toBe('violated')
    expect(violated, because).toContain(textbookCase.property)
  } else if (textbookCase.mayBeInconclusive || options.search === 'deep') {
    // The deep search alone never proves anything.
    expect(verdict, because).toBeOneOf(['held', 'inconclusive'])
  } else expect(verdict, because).toBe('held')
}
