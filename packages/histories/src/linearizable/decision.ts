import { formatInteger } from '@quorate/primitives/quantity'
import type { HistoryPart, LinearizabilityProgress } from '@quorate/properties/linearizability'
import type { Outcome } from './history-report.ts'

/** The outcome of a check. */
export interface Decided {
  readonly outcome: Outcome
  /** Empty if the check was given up before the parts were known. */
  readonly parts: readonly HistoryPart<unknown, unknown>[]
  /** Whether Ctrl-C ended the check before its verdict. */
  readonly interrupted: boolean
}

/** The time limit of a check. */
export interface TimeLimit {
  readonly maxSeconds: number
  /** Seconds since the check of the file began. */
  secondsNow(): number
}

/** The outcome of a check that is given up. */
export function unfinished(progress: LinearizabilityProgress | undefined, reason: string): Outcome {
  return progress?.isViolated
    ? { verdict: 'violated', states: progress.states, part: progress.part, unplaced: undefined }
    : { verdict: 'inconclusive', states: progress?.states ?? 0, reason }
}

export function liveLine(
  { states, part, partsDone, parts, isViolated }: LinearizabilityProgress,
  seconds: number,
): string {
  const rate = `${formatInteger(Math.round(states / seconds))} per second`
  const where = isViolated ? `${part} is violated: where?` : part
  return `${where}; ${partsDone} of ${parts} parts done, ${formatInteger(states)} states, ${rate}`
}
