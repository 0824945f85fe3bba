import type { JsonShape } from '@quorate/primitives/json-shape'
import { Experiment } from '../experiments/experiment.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import { planOf } from '../experiments/plan/plan-of.ts'
import type { ChainReport, RunReport, Verdict } from '../experiments/report.ts'
import { needsDecision } from '../experiments/scenario/request-spec.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { checkData } from '../experiments/scenario/scenario.ts'
import { mainViolation } from '../experiments/verdict/verdict.ts'
import { faultCounts } from '../simulation/faults/fault-counts.ts'
import { count, record, text } from './row-shape.ts'

/**
 * The result of one run of a sweep. It has nothing that depends on the machine or its speed, so the same run
 * always gives the same row.
 */
export interface RunRow {
  /** The run's number in its sweep. */
  readonly run: number
  readonly seed: number
  readonly verdict: Verdict
  /** Why the verdict is not `held`, in one sentence. */
  readonly because?: string
  /** Whether the verdict matches the scenario's `expect`; absent if the scenario has no `expect`. */
  readonly asExpected?: boolean
  /** The properties that were violated, beginning with the one that `because` names. */
  readonly violated?: readonly string[]
  /** The properties that were inconclusive. */
  readonly undecided?: readonly string[]
  /** What the protocol declares and the run has not exercised; absent if there is nothing. */
  readonly unexercised?: readonly string[]
  /** The `note` of the run's report. */
  readonly note?: string
  /** How many cases each property examined. */
  readonly examined?: { readonly [property: string]: number }
  /** The properties whose cases could hardly have violated them; absent if there are none. */
  readonly weaklyExercised?: readonly string[]
  readonly virtualSeconds: number
  readonly decisions: number
  readonly messages: number
  readonly bytes: number
  /** Client latency, including operations that timed out; absent if there were no operations. */
  readonly latencyMs?: NonNullable<RunReport['metrics']['latencyMs']>
  /** Operations that clients gave up; absent if there are none. */
  readonly givenUp?: number
  /** Present if the run did not reach the scenario's `rate`. */
  readonly missedRate?: true
  /** The longest outage; absent if there were no operations. */
  readonly longestOutageMs?: number
  readonly faults: number
  /** The kinds of the injected faults; absent if there are none. */
  readonly faultKinds?: readonly string[]
  readonly events: number
  readonly chain?: {
    readonly height: number
    readonly blocks: number
    readonly staleRate: number
    readonly maxReorgDepth: number
    /** The share of the chain's blocks that Byzantine nodes mined; absent if all are honest. */
    readonly byzantineShare?: number
  }
  /** Whether the run reached each witness and `sometimes` condition. */
  readonly evidence?: { readonly [name: string]: boolean }
  /** Present if clients asked for a decision. */
  readonly hasRequests?: true
  readonly traceHash: string
}

/** Simulates one run of a sweep to its end, and returns the result in the form that `sweepReport` takes. */
export function sweepRun(run: number, scenario: Scenario): RunRow {
  const experiment = new Experiment(planOf(scenario), { collectEvidence: true }).complete()
  const evidence = experiment.evidence?.report() ?? []
  const faultKinds = faultCounts(experiment.faults.injected).map(([kind]) => kind)
  return {
    ...rowOf(run, experiment.report(0)),
    ...(faultKinds.length > 0 && { faultKinds }),
    evidence: Object.fromEntries(evidence.map(({ name, reached }) => [name, reached])),
    ...(asksForDecision(experiment.plan) && { hasRequests: true }),
  }
}

/** Reads and changes of membership need no decision. */
function asksForDecision({ clients, readShare, requests = [] }: Plan): boolean {
  return (clients > 0 && readShare !== 1) || requests.some(needsDecision)
}

function rowOf(run: number, report: RunReport): RunRow {
  const { metrics, properties, chain } = report
  const { longestOutageMs } = metrics
  const main = mainViolation(properties)
  const others = properties.filter((property) => property.witness && property !== main)
  const violated = main ? [main, ...others].map(({ name }) => name) : []
  const undecided = properties.filter((property) => property.undecided).map(({ name }) => name)
  const weak = properties.filter(({ examined }) => examined?.isWeak).map(({ name }) => name)
  return {
    run,
    seed: report.seed,
    verdict: report.verdict,
    ...(report.because === undefined ? {} : { because: report.because }),
    ...(report.asExpected === undefined ? {} : { asExpected: report.asExpected }),
    ...(violated.length > 0 ? { violated } : {}),
    ...(undecided.length > 0 ? { undecided } : {}),
    ...(report.unexercised && { unexercised: report.unexercised }),
    ...(report.note && { note: report.note }),
    examined: Object.fromEntries(
      properties.flatMap(({ name, examined }) => (examined ? [[name, examined.count]] : [])),
    ),
    ...(weak.length > 0 && { weaklyExercised: weak }),
    virtualSeconds: report.virtualSeconds,
    decisions: metrics.decisions,
    messages: metrics.messages,
    bytes: metrics.bytes,
    ...(metrics.latencyMs ? { latencyMs: metrics.latencyMs } : {}),
    ...(metrics.givenUp > 0 ? { givenUp: metrics.givenUp } : {}),
    ...(report.rate?.reached === false && { missedRate: true }),
    ...(typeof longestOutageMs === 'number' ? { longestOutageMs } : {}),
    faults: metrics.faults,
    events: metrics.events,
    ...(chain ? { chain: chainOf(chain, report.byzantine) } : {}),
    traceHash: report.traceHash,
  }
}

function chainOf(
  { height, blocks, staleRate, maxReorgDepth, minerShares }: ChainReport,
  byzantine: RunReport['byzantine'],
): NonNullable<RunRow['chain']> {
  const chain = { height, blocks, staleRate, maxReorgDepth }
  if (byzantine === undefined) return chain
  const shares = byzantine.map((spec) => minerShares[Number.parseInt(spec, 10)] ?? 0)
  return { ...chain, byzantineShare: shares.reduce((sum, share) => sum + share, 0) }
}

const measure: JsonShape = { type: 'number' }
const names: JsonShape = { type: 'array', items: text }

const rowShape: JsonShape = record(
  {
    run: count,
    seed: count,
    verdict: { enum: ['held', 'violated', 'inconclusive'] },
    virtualSeconds: measure,
    decisions: count,
    messages: count,
    bytes: count,
    faults: count,
    events: count,
    traceHash: text,
  },
  {
    because: text,
    note: text,
    asExpected: { type: 'boolean' },
    violated: names,
    undecided: names,
    unexercised: names,
    weaklyExercised: names,
    faultKinds: names,
    examined: { type: 'object', additionalProperties: count },
    latencyMs: record({ p50: measure, p99: measure, max: measure }),
    givenUp: count,
    missedRate: { type: 'boolean' },
    evidence: { type: 'object', additionalProperties: { type: 'boolean' } },
    hasRequests: { type: 'boolean' },
    longestOutageMs: measure,
    chain: record(
      { height: count, blocks: count, staleRate: measure, maxReorgDepth: count },
      { byzantineShare: measure },
    ),
  },
)

/**
 * Validates a row from a file or another machine.
 * @throws ScenarioError that names the field and says how to fix it
 */
export function rowFrom(data: unknown): RunRow {
  checkData(data, rowShape, 'the result of a run')
  return data as RunRow
}
