import type { ModelledHistory } from './modelled-history.ts'
import type { HistoryFormat } from './read-history.ts'

/** A history under one meaning of `nil`, and the result of its check. */
interface Reading {
  readonly modelled: ModelledHistory<unknown, unknown>
  readonly outcome: {
    readonly verdict: 'linearizable' | 'violated' | 'inconclusive'
    readonly states: number
    readonly reason?: string
    readonly unplaced?: { readonly command: unknown } | undefined
  }
}

interface Inconclusive {
  readonly verdict: 'inconclusive'
  readonly states: number
  readonly reason: string
}

/**
 * Whether a violation must be checked again without the reads of `nil`. In Jepsen's own formats, such a read found no
 * value according to porcupine, but has an unknown result according to Knossos.
 */
export function mayRestOnNilReads({ modelled, outcome }: Reading, format: HistoryFormat): boolean {
  return outcome.verdict === 'violated' && format !== 'jsonl' && (modelled.nilReads ?? 0) > 0
}

/**
 * Combines the two checks of a history that is violated if `nil` is a value. The violation stands only if it remains
 * without the reads of `nil`.
 */
export function underBothReadings<Checked extends Reading>(
  asValue: Checked,
  asUnknown: Checked,
): Checked | (Omit<Checked, 'outcome'> & { readonly outcome: Inconclusive }) {
  const line = failingLine(asValue)
  const { verdict, reason } = asUnknown.outcome
  if (verdict === 'violated') return line === failingLine(asUnknown) ? asValue : asUnknown
  const where = line === undefined ? 'the history' : `line ${line}`
  const otherwise =
    verdict === 'linearizable'
      ? 'but the history is linearizable if its result is unknown, as in Knossos'
      : `and the check without such reads did not finish (${reason})`
  return {
    ...asValue,
    outcome: {
      verdict: 'inconclusive',
      states: asValue.outcome.states + asUnknown.outcome.states,
      reason: `${where} is not linearizable if a read of nil found no value, ${otherwise}; to choose, give quorate linearizable --nil-reads value or --nil-reads unknown`,
    },
  }
}

function failingLine({ modelled, outcome }: Reading): number | undefined {
  return modelled.recorded.get(outcome.unplaced?.command)?.returnLine
}
