/**
 * Turns evidence into a verdict, for every engine. No other file may produce `held`: the linter enforces that
 * (`lint/verdicts.ts`).
 */
import { formatInteger } from '@quorate/primitives/quantity'

/**
 * The result of a check. The verdict is `held` only if no property was violated or left undecided, and at least one
 * property was exercised.
 */
export type Verdict = 'held' | 'violated' | 'inconclusive'

/** The result for one property. `not exercised` means that no case came up that could have violated it. */
export type PropertyStatus = Verdict | 'not exercised'

/** What the check of a property examined. */
export interface Examined {
  /** The number of cases that could have violated the property. 0 means that nothing exercised it. */
  readonly count: number
  /** The same in words: `412 reads`, `no reads`. */
  readonly text: string
  /** Set if the cases could hardly have violated it, as decisions cannot differ if all proposals are equal. */
  readonly isWeak?: true
}

/** What an engine found out about one property, or about one part of a job, such as a run of a sweep. */
export interface Finding {
  /** Why it is violated, if it is. */
  readonly violation?: string | undefined
  /** Why the check gave up, and what would let it finish. */
  readonly undecided?: string | undefined
  readonly examined: Pick<Examined, 'count'>
}

/** A verdict, and why it is not `held`. */
export interface Judgement {
  readonly verdict: Verdict
  readonly because?: string
}

/** Says that a check examined `count` things, named in the singular and the plural. */
export function examined(count: number, one: string, many = `${one}s`): Examined {
  const text = count === 0 ? `no ${many}` : `${formatInteger(count)} ${count === 1 ? one : many}`
  return { count, text }
}

/** Positive if `left` is the stronger evidence, and negative if `right` is. */
export function compareExamined(left: Examined, right: Examined): number {
  return left.count - right.count || Number(right.isWeak ?? false) - Number(left.isWeak ?? false)
}

/**
 * A violation comes first, then a check that gave up, and then a lack of evidence.
 * @param ifUnexercised the reason, with the way forward, if no finding examined anything
 */
export function judge(
  findings: readonly Finding[],
  ifUnexercised = 'nothing was examined',
): Judgement {
  const violation = findings.find((one) => one.violation !== undefined)?.violation
  if (violation !== undefined) return { verdict: 'violated', because: violation }
  const undecided = findings.find((one) => one.undecided !== undefined)?.undecided
  if (undecided !== undefined) return { verdict: 'inconclusive', because: undecided }
  return findings.some((one) => one.examined.count > 0)
    ? { verdict: 'held' }
    : { verdict: 'inconclusive', because: ifUnexercised }
}

/** A reason against `held` that concerns the whole job, such as an interruption. Undefined is no reason. */
export function doubt(undecided: string | undefined): Finding {
  return { undecided, examined: { count: 0 } }
}

/** The verdict on a part, as evidence for the verdict on the whole. */
export function findingOf({ verdict, because = '' }: Judgement): Finding {
  if (verdict === 'held') return { examined: { count: 1 } }
  return verdict === 'violated' ? { violation: because, examined: { count: 1 } } : doubt(because)
}

/** How one property is shown. Only `held` gets a tick. */
export function statusOf(finding: Finding): PropertyStatus {
  const { verdict } = judge([finding])
  return verdict === 'inconclusive' && finding.undecided === undefined ? 'not exercised' : verdict
}

/** The verdict of a search through `states` states, which proves something only if it is complete. */
export function verdictOfSearch(
  violation: { readonly message: string } | undefined,
  isComplete: boolean,
  states: number,
): Verdict {
  const undecided = isComplete ? undefined : 'the search is incomplete'
  return judge([
    { violation: violation && (violation.message ?? ''), undecided, examined: { count: states } },
  ]).verdict
}

/** What a player shows for a safety property until the moment at which a recorded run violates it. */
export const beforeViolation: Verdict = 'held'
