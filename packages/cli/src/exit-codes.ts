import type { RunReport } from '@quorate/core/experiments'
import { visibleText } from '@quorate/core/settings'

/** The exit codes of the command. */
export const exitCodes = {
  held: 0,
  violated: 1,
  wrongUse: 2,
  inconclusive: 3,
  internalError: 70,
  interrupted: 130,
} as const

/** The exit code for the verdict. If the scenario expects a verdict: whether the run gave that one. */
export function exitCodeOf({ verdict, asExpected }: RunReport): number {
  if (asExpected === undefined) return exitCodes[verdict]
  return asExpected ? exitCodes.held : exitCodes.violated
}

/**
 * A usage error, or input that cannot be used. The user gets one line without a stack trace, and exit code
 * 2.
 */
export class UsageError extends Error {
  override readonly name = 'UsageError'
}

/** A message as one line. Line breaks and control characters in what it quotes are written as escapes. */
export const oneLine = visibleText
