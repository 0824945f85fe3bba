import { type Evidence, witnesses } from '../../model/evidence.ts'
import { pluralize } from '../../model/quantity.ts'
import { variantNamed } from '../../protocols/catalogue.ts'
import type { Verdict } from '../report.ts'
import { isSelected } from '../verdict/properties.ts'
import type { RunRow } from './run-row.ts'
import type { SweepPlan } from './sweep.ts'

/** For each witness and `sometimes` condition of these runs, the number of runs that reached it. */
export function evidenceOf(rows: readonly RunRow[]): Evidence[] {
  const counts = new Map<string, number>()
  for (const { evidence = {} } of rows) {
    for (const [name, reached] of Object.entries(evidence))
      counts.set(name, (counts.get(name) ?? 0) + Number(reached))
  }
  return [...counts].map(([name, runs]) => ({ name, reached: runs > 0, runs }))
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
  const because = doubtOf(plan, rows, evidence)
  return because === undefined ? { verdict: 'held' } : { verdict: 'inconclusive', because }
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
  const { protocol } = variantNamed(scenario.protocol)
  const automatic: readonly string[] = Object.values(witnesses)
  const isRequired = (name: string) =>
    name === witnesses.decision
      ? rows.some(({ hasRequests }) => hasRequests)
      : !automatic.includes(name) && isSelected({ scenario, protocol }, name)
  const missing = evidence.filter(({ name, reached }) => !reached && isRequired(name))
  if (missing.length > 0)
    return `no run reached ${missing.map(({ name }) => `'${name}'`).join(' or ')}`
  const open = rows.filter(({ verdict }) => verdict === 'inconclusive').length
  return open > 0
    ? `${pluralize(open, 'run')} ${open === 1 ? 'was' : 'were'} inconclusive`
    : undefined
}
