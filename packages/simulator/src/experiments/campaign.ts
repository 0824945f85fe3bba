import { storeBugs } from '@quorate/jobs/settings/store-bugs'
import { catalogue } from '@quorate/protocols/catalogue'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { RunReport } from './report.ts'
import { campaignScenario } from './scenario/drawn-settings.ts'

export { campaignScenario } from './scenario/drawn-settings.ts'

/**
 * The variants that campaigns run: each protocol, and each of its planted bugs except those that only the
 * model checker finds.
 */
export function campaignVariants(): { readonly variant: string; readonly planted: boolean }[] {
  return catalogue.flatMap(({ name, mutants }) => [
    { variant: name, planted: false },
    ...mutants
      .filter(({ foundBy }) => foundBy !== 'check')
      .map((mutant) => ({ variant: `${name}+${mutant.name}`, planted: true })),
  ])
}

/** The store workloads that campaigns also run: the correct ones, and one for each planted bug. */
export function storeVariants(): {
  readonly variant: string
  readonly workload: string
  readonly planted: boolean
}[] {
  return [
    ...['store', 'store+bursts', 'store+emptied-members'].flatMap((workload) =>
      ['raft', 'multi-paxos'].map((variant) => ({ variant, workload, planted: false })),
    ),
    { variant: 'raft', workload: 'store+unanimous-first-election', planted: false },
    ...storeBugs.map((bug) => ({ variant: 'raft', workload: `store+${bug}`, planted: true })),
  ]
}

/** Runs one seed of a campaign to its end. */
export function campaignRun(variant: string, seed: number, workload?: string): RunReport {
  const scenario = campaignScenario(variant, seed, workload === undefined ? {} : { workload })
  return new Experiment(planOf(scenario)).complete().report(0)
}

/** The result of a search for a planted bug. */
export interface Hunt {
  readonly runs: number
  /** The run that exposed the bug; undefined if none did. */
  readonly found: RunReport | undefined
}

/** Runs seeds one after the other until one shows a violation. */
export function hunt(variant: string, maxRuns: number, workload?: string): Hunt {
  for (let seed = 1; seed <= maxRuns; seed++) {
    const report = campaignRun(variant, seed, workload)
    if (report.verdict === 'violated') return { runs: seed, found: report }
  }
  return { runs: maxRuns, found: undefined }
}
