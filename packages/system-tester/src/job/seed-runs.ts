import type { CheckedRun, SystemTestPlan, TestRun } from '../index.ts'
import type { SeedResult } from './seed-result.ts'

export interface FinishedRun extends CheckedRun {
  readonly result: SeedResult
}

/** The result of the run that decides a seed's verdict. */
export interface SeedOutcome extends SeedResult {
  /** The plan of that run, unless the run is the seed's first. */
  readonly furtherPlan?: SystemTestPlan | undefined
  /** The results of all runs of the seed, for the totals of a report. */
  readonly runs: readonly SeedResult[]
}

/** A seed that only lacks evidence is the least telling, since another may have it. A seed that holds tells more if a request hung in it. */
export function severityOf({ verdict, lacksOnlyEvidence, hasHungRequest }: SeedResult): number {
  const held = hasHungRequest ? 0 : -1
  return lacksOnlyEvidence ? -2 : { held, inconclusive: 1, violated: 2 }[verdict]
}

/**
 * Goes on with a seed's further runs until one is violated. Such a run decides the verdict only if it does not hold.
 * @param runPlan gives undefined if the job is aborted
 */
export async function finishSeed(
  first: FinishedRun,
  furtherPlansOf: (first: TestRun) => readonly SystemTestPlan[],
  runPlan: (plan: SystemTestPlan) => Promise<FinishedRun | undefined>,
): Promise<{ readonly deciding: FinishedRun; readonly outcome: SeedOutcome }> {
  const runs = [first.result]
  let deciding = first
  for (const plan of first.result.verdict === 'violated' ? [] : furtherPlansOf(first.run)) {
    const further = await runPlan(plan)
    if (further === undefined) break
    runs.push(further.result)
    if (severityOf(further.result) > Math.max(0, severityOf(deciding.result))) deciding = further
    if (further.result.verdict === 'violated') break
  }
  const furtherPlan = deciding === first ? undefined : deciding.run.plan
  return { deciding, outcome: { ...deciding.result, furtherPlan, runs } }
}
