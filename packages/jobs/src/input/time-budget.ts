import { UsageError } from '@quorate/primitives/usage-error'
import { parseDuration } from '@quorate/protocol-api/text/units'
import { type OptionType, text } from './option-types.ts'

/** The wall-clock time that a search may take. */
export const timeBudget: OptionType<string> = {
  shape: text.shape,
  parse(budget) {
    budgetSecondsOf(budget)
    return budget
  },
}

/** @throws UsageError unless it is a duration of at least a second */
export function budgetSecondsOf(budget: string): number {
  try {
    const micros = parseDuration(budget)
    if (micros >= 1_000_000) return micros / 1_000_000
  } catch {
    // Reported below, with examples that suit a budget.
  }
  throw new UsageError(
    `--budget '${budget}': expected a duration of at least a second, such as 30s, 10m or 1h`,
  )
}
