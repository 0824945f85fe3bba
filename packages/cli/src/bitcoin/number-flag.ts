import { wholeNumberIn } from '@quorate/jobs/settings'
import { UsageError } from '@quorate/primitives/usage-error'

/** Parses a non-negative integer flag. The parser in `run-flags.ts` would load the whole simulator. */
export function numberFlag(flag: string, max: number): (text: string) => number {
  return (text) => {
    try {
      return wholeNumberIn(text, `--${flag}`, 0, max)
    } catch (error) {
      throw new UsageError((error as Error).message)
    }
  }
}
