import type { HistoryPart, LinearizabilityVerdict } from '@quorate/properties/linearizability'
import { oddsOfCollision } from '@quorate/properties/linearizability'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import type { Datum } from '../readers/datum.ts'
import { datumText, pairOf } from '../readers/datum.ts'
import { isRead, unplacedText } from '../readers/history-text.ts'
import type { HistoryFormat } from '../readers/read-history.ts'
import type { RecordedHistory, RecordedOperation } from '../readers/recorded-history.ts'

export type Verdict = 'linearizable' | 'violated' | 'inconclusive'

/** The result of the check of one file. */
export interface HistoryReport {
  readonly file: string
  readonly model: string
  readonly isOwnModel: boolean
  /** Whether the puts of the store are conditional on a version. */
  readonly isVersioned: boolean
  readonly format: HistoryFormat
  /** Which of these two were guessed from the file's content. */
  readonly guessed: readonly ('model' | 'format')[]
  /** The object's initial value; undefined if a custom model defines it. */
  readonly initial: string | undefined
  readonly isInitialGuessed: boolean
  /** Whether a violation disappears if a failed swap says nothing about the value. */
  readonly restsOnFailedSwaps: boolean
  /** For files that name functions by numbers: which function each number was interpreted as. */
  readonly codes: readonly string[]
  /** How many reads of nil were ignored, because the user asked for it or the violation does not need them. */
  readonly nilReadsLeftOut: number
  readonly recorded: RecordedHistory
  /** For each command of the checked history: the operation of the file that it comes from. */
  readonly origins: ReadonlyMap<unknown, RecordedOperation>
  /** Empty if the check was given up before the parts were known. */
  readonly parts: readonly HistoryPart<unknown, unknown>[]
  readonly seconds: number
  /** Whether Ctrl-C ended the check before its verdict. */
  readonly interrupted: boolean
  /** The results that could have been wrong. */
  readonly examined: Examined
  readonly outcome: Outcome
}

export type Outcome =
  | LinearizabilityVerdict<unknown, unknown>
  /** There is no order, but the time ran out before it was known which operation fails. */
  | {
      readonly verdict: 'violated'
      readonly states: number
      readonly part: string
      readonly unplaced: undefined
    }

type Violated = Extract<Outcome, { verdict: 'violated' }>
/** A violation that has been located. */
export type Located = Exclude<Violated, { unplaced: undefined }>

/** The operation of the file that a command comes from. */
export function recordedOf(
  { origins }: HistoryReport,
  { command }: { readonly command: unknown },
): RecordedOperation {
  return origins.get(command) as RecordedOperation
}

/** Reasons to doubt a violation: other interpretations of the file, and the flag that selects each. */
export function doubtsOf(report: HistoryReport): readonly string[] {
  const { outcome, restsOnFailedSwaps } = report
  if (outcome.verdict !== 'violated') return []
  const value = outcome.unplaced && neverWritten(report, recordedOf(report, outcome.unplaced))
  return [
    ...(value === undefined
      ? []
      : [`no operation writes ${value}: if it is the initial value, say --initial '${value}'`]),
    ...(restsOnFailedSwaps ? [failedSwapsDoubt] : []),
  ]
}

const failedSwapsDoubt =
  'it rests on swaps that failed, as if each found another value than it expected; if they may fail otherwise, say --failed-cas nothing: then this violation disappears'

/**
 * The value that an operation found, if no operation writes it and the user did not give the initial
 * value.
 */
function neverWritten(
  { recorded, origins, initial, isInitialGuessed, isOwnModel }: HistoryReport,
  operation: RecordedOperation,
): string | undefined {
  if (isOwnModel || !isInitialGuessed || operation.outcome !== 'ok') return undefined
  const found = isRead(operation.f) ? operation.result : pairOf(operation.value)?.[0]
  if (found === undefined || found === null) return undefined
  const text = datumText(found)
  if (text === initial) return undefined
  const isWritten = [...recorded.operations, ...origins.values()].some(
    ({ f, value }) => /^append$/i.test(f) || (!isRead(f) && writtenValues(value).includes(text)),
  )
  return isWritten ? undefined : text
}

/**
 * The values that a call may write: its value, or the new value of a swap, with or without a key before
 * it.
 */
function writtenValues(value: Datum): readonly string[] {
  const second = pairOf(value)?.[1]
  return second === undefined ? [datumText(value)] : [datumText(value), ...writtenValues(second)]
}

/** Why the operation fits into no order, in one sentence. */
export function whyUnplaced(report: HistoryReport, violated: Located): string {
  const held = report.isOwnModel ? 'the state was' : undefined
  return unplacedText(recordedOf(report, violated.unplaced), violated, held)
}

/** How certain the verdict is: exact, or by hash with some odds of a collision. */
export function certaintyOf({ outcome }: HistoryReport): {
  readonly certainty: 'exact' | 'by hash' | undefined
  readonly oddsOfCollision?: number
} {
  switch (outcome.verdict) {
    case 'linearizable':
      return { certainty: 'exact' }
    case 'inconclusive':
      return { certainty: undefined }
    case 'violated': {
      if (outcome.unplaced === undefined) {
        // A few operations contradicted each other, without any search.
        if (outcome.states === 0) return { certainty: 'exact' }
        return { certainty: 'by hash', oddsOfCollision: oddsOfCollision(outcome.states) }
      }
      const { certainty } = outcome
      return certainty.kind === 'exact'
        ? { certainty: 'exact' }
        : { certainty: 'by hash', oddsOfCollision: certainty.oddsOfCollision }
    }
  }
}
