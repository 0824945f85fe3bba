import { visibleText } from './visible-text.ts'

/**
 * Thrown for options or input that cannot be used. The command line prints the error's message as one line, and exits
 * with code 2.
 */
export class UsageError extends Error {
  override readonly name = 'UsageError'
}

/** A message as one line. Line breaks and control characters in what it quotes are written as escapes. */
export const oneLine = visibleText

/** Turns a RangeError into a UsageError: portable code throws it for values that the user has to correct. */
export function withUsageErrors<T>(act: () => T, prefix = ''): T {
  try {
    return act()
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(prefix + error.message, { cause: error })
    throw error
  }
}
