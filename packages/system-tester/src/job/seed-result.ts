import type { CoverageFact } from '../function-coverage/coverage-facts.ts'
import { coverageLogOf } from '../function-coverage/coverage-log.ts'
import { firstViolation, type TestReport, type TestRun } from '../index.ts'
import { hungRequestOf } from '../results/hung-requests.ts'
import { worstVerdict } from '../results/report.ts'
import { crashPointsOfRun, type StruckPoint } from './crash-point-tally.ts'
import type { ExaminedByProperty } from './examined-totals.ts'
import { exitsOfRun, type RoleExits } from './exit-tally.ts'
import { faultsOfRun, type RoleFaults } from './fault-tally.ts'

/** What is kept of each seed. A search has too many for their whole reports. */
export interface SeedResult extends Pick<TestReport, 'seed' | 'verdict' | 'sometimes'> {
  /** The first property that did not hold, and why. */
  readonly property: string | undefined
  readonly detail: string | undefined
  /** The properties that need evidence from only one seed: why this one has none, or true if it has. */
  readonly evidence: { readonly [property: string]: true | string }
  /** Whether only those keep it from holding. */
  readonly lacksOnlyEvidence: boolean
  readonly hasHungRequest: boolean
  /** The longest time for which two running hosts have both led one election, if they have. */
  readonly leaderOverlapMs?: number | undefined
  readonly exits: readonly RoleExits[]
  readonly faults: readonly RoleFaults[]
  /** @internal */
  readonly finalRounds: TestRun['finalRounds']
  readonly crashPoints: readonly StruckPoint[]
  readonly examined: ExaminedByProperty
  /** What this run has added to its thread's knowledge of the user's functions. */
  readonly coverage: readonly CoverageFact[]
  readonly traceHash: string
  readonly wallSeconds: number
}

export function seedResultOf(run: TestRun, report: TestReport, startMs: number): SeedResult {
  const { seed, verdict, sometimes, properties } = report
  const { name: property, detail } =
    firstViolation(report) ?? properties.find((one) => one.verdict !== 'held' && one.detail) ?? {}
  const wallSeconds = (performance.now() - startMs) / 1000
  const evidence = Object.fromEntries(
    properties.flatMap((one) =>
      one.needsOneSeed ? [[one.name, one.detail ?? true] as const] : [],
    ),
  )
  const lacksOnlyEvidence =
    verdict === 'inconclusive' &&
    worstVerdict(properties.filter((one) => !one.needsOneSeed)) === 'held'
  return {
    seed,
    verdict,
    sometimes,
    property,
    detail,
    evidence,
    lacksOnlyEvidence,
    hasHungRequest: hungRequestOf(run) !== undefined,
    leaderOverlapMs: (run.holders?.maxOverlapMicros ?? 0) / 1_000 || undefined,
    exits: exitsOfRun(run),
    faults: faultsOfRun(run),
    finalRounds: run.finalRounds,
    crashPoints: crashPointsOfRun(run),
    examined: Object.fromEntries(
      properties.flatMap(({ name, verdict: ofProperty, examined }) =>
        ofProperty === 'held' && examined ? [[name, examined]] : [],
      ),
    ),
    coverage: coverageLogOf(run)?.takeNewFacts(seed) ?? [],
    traceHash: run.trace.hash,
    wallSeconds,
  }
}
