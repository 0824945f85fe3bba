import { availableParallelism } from 'node:os'
import { parameterValues } from '@quorate/core/model'
import { variantNamed } from '@quorate/core/protocols'
import { policyParameters } from '@quorate/core/user-chains/built-in-policies'
import { metrics } from '@quorate/core/user-chains/incentives/revenue'
import { hashShareGrid } from '@quorate/core/user-chains/incentives/search'
import {
  type AttackViolation,
  type Calibration,
  nodesOf,
  type Strategy,
  type StudySettings,
} from '@quorate/core/user-chains/incentives/study'
import { jobOptionShapes, type OptionShapes, validOptions } from '../input/options.ts'
import { type Job, type JobOptions, runJob } from '../job.ts'
import { ThreadPool, ThreadsStopped, workerFile } from '../process/thread-pool.ts'
import { UsageError, withUsageErrors } from '../usage-error.ts'
import { loadForThreads, loadProtocols } from '../user-files/user-protocol.ts'
import { type Cheating, type IncentivesReport, reportOf } from './incentives-report.ts'
import type { Asked } from './shown-attack.ts'
import { chainNamed, strategyNamed } from './subject.ts'
import type { Step, StepArguments, steps, Task, TaskResult } from './tasks.ts'

/** The options of `incentives`, which are the flags of `quorate incentives`. */
export interface IncentivesOptions extends JobOptions {
  /**
   * γ: when the attacker's block ties with an honest block, the share of the honest hash power that receives the
   * attacker's block first (default: 0).
   */
  readonly gamma?: number
  readonly seed?: number
  readonly parameters?: { readonly [name: string]: number }
  /** Tries only this way to cheat: `selfish-mining`, or one of the `policies` that the chain declares. */
  readonly policy?: string
  readonly threads?: number
}

const optionShapes: OptionShapes<IncentivesOptions> = {
  ...jobOptionShapes,
  gamma: { type: 'number', minimum: 0, maximum: 1 },
  seed: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
  parameters: { type: 'object', additionalProperties: { type: 'number' } },
  policy: { type: 'string' },
  threads: { type: 'integer', minimum: 1, maximum: 1_024 },
}

/**
 * Tests a chain that was made with `defineChain`, as `quorate incentives` does. The report says whether the chain keeps
 * its pace, when cheating pays, and when a payment is safe.
 * @param file the path of the chain's file
 * @throws the signal's reason if it is aborted, since a partial search has no thresholds
 */
export async function incentives(
  file: string,
  options: IncentivesOptions = {},
): Promise<IncentivesReport> {
  return runJob(validOptions(options, optionShapes), (job) => searchIncentives(file, options, job))
}

export async function searchIncentives(
  protocol: string,
  options: IncentivesOptions,
  job: Job,
): Promise<IncentivesReport> {
  const {
    gamma = 0,
    seed = 1,
    parameters = {},
    policy,
    threads,
  } = validOptions(options, optionShapes)
  await loadProtocols([protocol])
  const chain = chainNamed(protocol)
  await loadForThreads([protocol], job.notify)
  const only = policy === undefined ? undefined : strategyNamed(chain, policy)
  const nodes = nodesOf(chain)
  const asked = { protocol, nodes, gamma, seed, parameters, policy }
  const settings = { gamma, seed, parameters: valuesOf(protocol, parameters, nodes) }
  const search = new Search(protocol, settings, threads ?? availableParallelism(), job)
  const timer = setInterval(() => search.showProgress(), progressIntervalMs)
  try {
    const found = await searchAll(search, asked, only)
    return reportOf(asked, { ...found, blocks: search.blocks }, job.wallSeconds)
  } catch (error) {
    throw error instanceof ThreadsStopped ? job.signal.reason : error
  } finally {
    clearInterval(timer)
    await search.pool.close()
  }
}

async function searchAll(search: Search, asked: Asked, only: Strategy | undefined) {
  const pace = await search.run('pace', asked.seed)
  if (pace.steady.lost)
    return { pace, confirmations: [await search.run('confirmLostPace', asked, pace.steady)] }
  const [cheating, payments] = await Promise.all([
    searchCheating(search, only),
    search.run('payments', asked.seed),
  ])
  const failures = [...new Set(search.violations.map(({ failure }) => failure))].sort()
  const confirmations = await Promise.all(
    failures.map((failure) => {
      const found = search.violations.filter((one) => one.failure === failure)
      return search.run('confirmAttack', asked, found)
    }),
  )
  return { pace, cheating, payments, confirmations }
}

async function searchCheating(search: Search, only: Strategy | undefined): Promise<Cheating> {
  const calibration = await search.run('calibrate')
  search.calibration = calibration
  const measured = calibration.settlingBlocks === null ? (['share'] as const) : metrics
  // Long races take most time, so they begin first.
  const [points] = await Promise.all([
    Promise.all(
      hashShareGrid.toReversed().map((share) => search.run('point', share, measured, only)),
    ),
    search.run('attackPace', only),
  ])
  points.reverse()
  const [share, income] = await Promise.all(
    measured.map((metric) => {
      const curve = points.flatMap(({ best }) => best[metric] ?? [])
      return search.run('threshold', curve, metric)
    }),
  )
  return { calibration, points, thresholds: { share, income } }
}

function valuesOf(name: string, given: { readonly [name: string]: number }, nodes: number) {
  const searched = Object.keys(given).find(
    (one) => one in policyParameters || one === 'attackGamma',
  )
  if (searched)
    throw new UsageError(
      `the parameter ${searched} is for quorate run: here, set gamma or a policy instead`,
    )
  const { protocol } = variantNamed(name)
  return withUsageErrors(() => {
    const values = parameterValues(protocol.node.schema.parameters, given)
    protocol.checkParameters?.(values, nodes, false)
    return values
  })
}

/** The pace, the payments, the calibration and the attacks on the pace, and then the points and the thresholds. */
const searchSteps = 4 + hashShareGrid.length + metrics.length

const stepTexts: { readonly [step in Step]: string } = {
  pace: 'measuring the pace',
  payments: 'trying to double spend',
  calibrate: 'measuring honest mining',
  point: 'searching for ways to cheat',
  attackPace: 'trying time warps',
  threshold: 'narrowing down the thresholds',
  confirmAttack: 'confirming a violation in the simulator',
  confirmLostPace: 'confirming a violation in the simulator',
}
const progressIntervalMs = 250

/** Runs the steps of one search in threads. */
class Search {
  readonly pool: ThreadPool<Task, TaskResult>
  violations: readonly AttackViolation[] = []
  calibration: Calibration | undefined
  blocks = 0
  readonly #protocol: string
  readonly #settings: StudySettings
  readonly #job: Job
  /** The steps that have begun or wait for a thread, oldest first. */
  readonly #running: Step[] = []
  #done = 0

  constructor(protocol: string, settings: StudySettings, threads: number, job: Job) {
    // The blocks of a run then die young, which nearly doubles the speed.
    const options = { resourceLimits: { maxYoungGenerationSizeMb: 192 } }
    const size = Math.min(threads, hashShareGrid.length)
    this.pool = new ThreadPool(workerFile('incentives-worker', import.meta.url), size, options)
    this.#protocol = protocol
    this.#settings = settings
    this.#job = job
  }

  /** One step may take minutes if the rules are costly, so a timer calls this. */
  showProgress(): void {
    const [step] = this.#running
    if (!step) return
    const count = this.#done < searchSteps ? ` (${this.#done} of ${searchSteps} steps done)` : ''
    this.#job.progress(() => `${stepTexts[step]}${count}`)
  }

  async run<S extends Step>(step: S, ...given: StepArguments<S>) {
    const task = {
      protocol: this.#protocol,
      settings: this.#settings,
      calibration: this.calibration,
      step,
      given,
    }
    this.#running.push(step)
    const { value, violations, mistake, blocks } = await this.pool.run(task, this.#job.signal)
    this.#running.splice(this.#running.indexOf(step), 1)
    if (mistake !== undefined) throw new UsageError(`${this.#protocol}: ${mistake}`)
    this.violations = this.violations.concat(violations)
    this.blocks += blocks
    this.#done += 1
    return value as ReturnType<(typeof steps)[S]>
  }
}
