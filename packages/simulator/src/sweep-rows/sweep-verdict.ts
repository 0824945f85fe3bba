import { pluralize } from '@quorate/primitives/quantity'
import { type Evidence, witnesses } from '@quorate/protocol-api/contract/evidence'
import { judge } from '@quorate/protocol-api/contract/verdict'
import type { Verdict } from '../experiments/report.ts'
import { isSelected } from '../experiments/verdict/properties.ts'
import type { RunRow } from './run-row.ts'
import type { SweepPlan } from './sweep.ts'

/** The number of runs that reached each witness and `sometimes` condition, or that exercised each property. */
export function evidenceOf(rows: readonly RunRow[], of: 'evidence' | 'examined'): Evidence[] {
  const counts = new Map<string, number>()
  for (const row of rows) {
    for (const [name, reached] of Object.entries(row[of] ?? {}))
      counts.set(name, (counts.get(name) ?? 0) + (reached ? 1 : 0))
  }
  return [...counts].map(([name, runs]) => ({ name, reached: runs > 0, runs }))
}

/** What none of the runs has exercised. */
export function unexercisedOf(rows: readonly RunRow[]): {
  readonly unexercised?: readonly string[]
} {
  const unexercised = rows[0]?.unexercised?.filter((what) =>
    rows.every((row) => row.unexercised?.includes(what)),
  )
  return unexercised?.length ? { unexercised } : {}
}

/** The properties that some runs have exercised, but all of them only weakly. */
export function weaklyExercisedOf(rows: readonly RunRow[]): {
  readonly weaklyExercised?: readonly string[]
} {
  const names = [...new Set(rows.flatMap((row) => row.weaklyExercised ?? []))].filter((name) =>
    rows.every((row) => !row.examined?.[name] || row.weaklyExercised?.includes(name)),
  )
  return names.length > 0 ? { weaklyExercised: names } : {}
}

/**
 * The verdict on a whole sweep, and why it is inconclusive if it is.
 * @param rows the runs that are done
 * @param failed how many of them failed
 */
export function sweepVerdictOf(
  plan: SweepPlan,
  rows: readonly RunRow[],
  failed: number,
  evidence: readonly Evidence[],
): { readonly verdict: Verdict; readonly because?: string } {
  if (failed > 0) return { verdict: 'violated' }
  const count = rows.filter(({ verdict, asExpected }) => asExpected ?? verdict === 'held').length
  return judge([{ undecided: doubtOf(plan, rows, evidence), examined: { count } }], 'no run held')
}

function doubtOf(
  plan: SweepPlan,
  rows: readonly RunRow[],
  evidence: readonly Evidence[],
): string | undefined {
  if (rows.length < plan.runs)
    return `there is no result for ${pluralize(plan.runs - rows.length, 'run')}`
  const { scenario } = plan.sweep
  // A scenario that states its verdict may show on purpose that nothing is decided.
  if (scenario.expect !== undefined) return undefined
  const automatic: readonly string[] = Object.values(witnesses)
  const isRequired = (name: string) =>
    name === witnesses.decision
      ? rows.some(({ hasRequests }) => hasRequests)
      : !automatic.includes(name) && isSelected({ scenario }, name)
  const missing = evidence.filter(({ name, reached }) => !reached && isRequired(name))
  if (missing.length > 0)
    return `no run reached ${missing.map(({ name }) => `'${name}'`).join(' or ')}`
  const open = rows.filter(({ verdict }) => verdict === 'inconclusive')
  const [first] = open
  return (
    first &&
    `${pluralize(open.length, 'run')} ${open.length === 1 ? 'was' : 'were'} inconclusive (seed ${first.seed}: ${first.because})`
  )
}
