import type { RunReport } from '@quorate/simulator/experiments'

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
