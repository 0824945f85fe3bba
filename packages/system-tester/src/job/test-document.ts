import { type PropertyStatus, statusOf } from '@quorate/protocol-api/contract/verdict'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import type { FunctionCoverage } from '../function-coverage/coverage-facts.ts'
import { propertyFinding } from '../history/properties.ts'
import {
  firstViolation,
  type Json,
  jsonText,
  type PlannedRequest,
  type TestReport,
  type TestSettings,
} from '../index.ts'
import type { NeededModels } from '../results/shrink.ts'
import type { StruckPoint } from './crash-point-tally.ts'
import type { ExaminedByProperty } from './examined-totals.ts'
import type { RoleExits } from './exit-tally.ts'
import type { RoleFaults } from './fault-tally.ts'
import {
  coverageOf,
  crashPointsOf,
  examinedInAllRuns,
  exitsOf,
  type Finding,
  faultsOf,
  propertiesOf,
  untriedFaultsOf,
} from './test-finding.ts'

/**
 * What `quorate test --json` prints. It describes the first run that had the worst verdict, and has a short entry for
 * each seed.
 */
export interface TestResult extends TestReport {
  readonly schema: 'quorate.test/2'
  readonly workload: string
  /** A property's `status` covers all seeds. Its other members describe this run, if this run has the property. */
  readonly properties: readonly (TestReport['properties'][number] & {
    readonly status: PropertyStatus
  })[]
  readonly time: 'virtual' | 'real'
  /** Why the program cannot run in virtual time. */
  readonly realTimeReason?: string | undefined
  /** For a system with ready roles: a sentence for each, which says what has run in it. */
  readonly services?: readonly string[] | undefined
  readonly traceHash?: string | undefined
  /** For a violation: whether a second run of its seed gave the same trace. */
  readonly replayable?: boolean | undefined
  /** The command that runs this seed again. */
  readonly replay: string
  /** Why the property is violated: in the shrunk run, if there is one. */
  readonly explanation?: Explanation | undefined
  /** The requests and faults that the violation needs. */
  readonly shrunk?:
    | {
        readonly requests: readonly PlannedRequest[]
        readonly faults: readonly string[]
        /** The delays that are left, each as a kind and a node: `files:n0`. It is absent if none was removed. */
        readonly delays?: readonly string[] | undefined
        /** If the failure came with a long outage: the shortest with which it has recurred. */
        readonly shortestOutageMs?: number | undefined
        readonly detail?: string | undefined
        readonly lostWrites: TestReport['lostWrites']
        readonly runs: number
        readonly minimal: boolean
        /**
         * What the failure depends on. `reordering` is true if the failure went away with ordered links.
         * `posixFileSystem` is true if it went away with ext4. A field is absent if that change was not tried.
         */
        readonly needs: NeededModels
        readonly traceHash: string
        readonly replay?: string | undefined
      }
    | undefined
  readonly runs: readonly {
    readonly seed: number
    readonly verdict: TestReport['verdict']
    readonly property?: string | undefined
    /** The longest time for which two running hosts both led one election, if they did. */
    readonly leaderOverlapMs?: number | undefined
    readonly traceHash?: string | undefined
  }[]
  /** The faults that have struck each role, over all seeds. */
  readonly faultsByRole: readonly RoleFaults[]
  /** What no seed has tried. */
  readonly notTried: {
    /** The kinds of fault that have struck no role, with their names in `--faults`. */
    readonly faults: readonly string[]
    /** The kinds of run that a search has left out, in whole or for some roles. */
    readonly runKinds: readonly string[]
  }
  /** For a system: how the processes of each role have exited and were shut down, over all seeds. */
  readonly exits?: readonly RoleExits[] | undefined
  /** For a system: what its roles send and write, and how often a fault struck there, over all seeds. */
  readonly crashPoints?: readonly StruckPoint[] | undefined
  /** For several runs without a violation: by property, what it has examined in all the runs in which it held. */
  readonly examinedInAllRuns?: ExaminedByProperty | undefined
  /** For a system without a violation: which of the user's functions ran in no seed. */
  readonly coverage?: FunctionCoverage | undefined
  /** The share of the seeds that this test tried. Its `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined
  readonly settings: TestSettings
  /** The directory with the history, the logs and the HTML report. */
  readonly store?: string | undefined
  readonly wallSeconds: number
  readonly interrupted: boolean
}

/** The output of `quorate test --json`, and the file `results.json`. */
export function testJson(finding: Finding): string {
  // Values of the history may be integers that JSON.stringify refuses.
  return `${jsonText(testResult(finding) as unknown as Json)}\n`
}

export function testResult(finding: Finding): TestResult {
  const { shown, shrunk, isVirtual } = finding
  const { properties, ...report } = shown.report
  return {
    schema: 'quorate.test/2',
    workload: shown.run.plan.settings.workload,
    time: isVirtual ? 'virtual' : 'real',
    realTimeReason: finding.realTimeReason,
    services: finding.services.length > 0 ? finding.services : undefined,
    ...report,
    properties: propertiesOf(finding).map((ofAllSeeds, i) => {
      const { isNotShrinkable: _, needsOneSeed: _one, ...property } = properties[i] ?? ofAllSeeds
      return { ...property, status: statusOf(propertyFinding(ofAllSeeds)) }
    }),
    traceHash: isVirtual ? shown.run.trace.hash : undefined,
    replayable: isVirtual && finding.isReplayable,
    replay: finding.replay,
    explanation: finding.explanation,
    shrunk: shrunk && {
      requests: shrunk.run.plan.requests,
      faults: shrunk.report.faults,
      shortestOutageMs: shrunk.shortestOutageMicros && shrunk.shortestOutageMicros / 1_000,
      delays: shrunk.run.plan.delays?.only,
      detail: firstViolation(shrunk.report)?.detail,
      lostWrites: shrunk.report.lostWrites,
      runs: shrunk.runs,
      minimal: shrunk.isMinimal,
      needs: shrunk.needs,
      traceHash: shrunk.run.trace.hash,
      replay: finding.shrunkReplay,
    },
    runs: finding.seeds.map((one) => ({
      seed: one.seed,
      verdict: one.verdict,
      property: one.verdict === 'violated' ? one.property : undefined,
      leaderOverlapMs: one.leaderOverlapMs,
      traceHash: isVirtual ? one.traceHash : undefined,
    })),
    faultsByRole: faultsOf(finding),
    notTried: { faults: untriedFaultsOf(finding), runKinds: finding.untriedRunKinds },
    exits: shown.run.workload.system && exitsOf(finding),
    crashPoints: shown.run.workload.system && crashPointsOf(finding),
    examinedInAllRuns: examinedInAllRuns(finding),
    coverage: coverageOf(finding),
    shard: finding.shard,
    settings: shown.run.plan.settings,
    store: finding.storePath,
    wallSeconds: finding.wallSeconds,
    interrupted: finding.interrupted,
  }
}
