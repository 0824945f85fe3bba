import { availableParallelism } from 'node:os'
import { jobOptionShapes, type OptionShapes, validOptions } from '@quorate/jobs/input/options'
import { type Job, type JobOptions, runJob } from '@quorate/jobs/job'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { parameterValues } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols'
import { policyParameters } from '@quorate/user-chains/built-in-policies'
import type { Strategy } from '@quorate/user-chains/strategy'
import { loadForThreads, loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { ThreadPool, ThreadsStopped } from '@quorate/user-code/threads/thread-pool'
import { type AttackViolation, nodesOf, type StudySettings } from '../attacks/study.ts'
import { type Answer, answerTo, forkChoiceAnswers } from './answers.ts'
import type { Found } from './found.ts'
import { type IncentivesReport, reportOf } from './incentives-report.ts'
import type { Asked } from './shown-attack.ts'
import { chainNamed, strategyNamed } from './subject.ts'
import type { Step, StepArguments, StepResult, Task, TaskResult } from './tasks.ts'
import type { Confirmation, Question } from './violations.ts'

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
  /**
   * Multiplies the work that each question may use (default: 1). Four times the work about halves the confidence
   * intervals.
   */
  readonly budgetFactor?: number
  readonly threads?: number
}

export const budgetFactors = { minimum: 0.01, maximum: 1_000 }

const optionShapes: OptionShapes<IncentivesOptions> = {
  ...jobOptionShapes,
  gamma: { type: 'number', minimum: 0, maximum: 1 },
  seed: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
  parameters: { type: 'object', additionalProperties: { type: 'number' } },
  policy: { type: 'string' },
  budgetFactor: { type: 'number', ...budgetFactors },
  threads: { type: 'integer', minimum: 1, maximum: 1_024 },
}

/**
 * Tests a chain that was made with `defineChain`, as `quorate incentives` does. The report says whether the chain keeps
 * its pace, when cheating pays, and with what chance an attacker undoes a payment.
 * @param file the path of the chain's file
 * @throws the signal's reason if it is aborted, since a partial search has no thresholds
 */
export async function incentives(
  file: string,
  options: IncentivesOptions = {},
): Promise<IncentivesReport> {
  return runJob(validOptions(options, optionShapes), (job) => searchIncentives(file, options, job))
}

/** @param onAnswer is called with each answer, in their order, as soon as it is known */
export async function searchIncentives(
  protocol: string,
  options: IncentivesOptions,
  job: Job,
  onAnswer: (answer: Answer) => void = () => {},
): Promise<IncentivesReport> {
  const {
    gamma = 0,
    seed = 1,
    parameters = {},
    policy,
    budgetFactor = 1,
    threads,
  } = validOptions(options, optionShapes)
  await loadProtocols([protocol])
  const chain = chainNamed(protocol)
  await loadForThreads([protocol], job.notify)
  const only = policy === undefined ? undefined : strategyNamed(chain, policy)
  const nodes = nodesOf(chain)
  const asked = { protocol, nodes, gamma, seed, parameters, policy, budgetFactor }
  const settings = { gamma, seed, budgetFactor, parameters: valuesOf(protocol, parameters, nodes) }
  const search = new Search(protocol, settings, threads ?? availableParallelism(), job)
  const timer = setInterval(() => search.showProgress(), progressIntervalMs)
  try {
    const found = await searchAll(search, asked, only, (question, known) => {
      const report = reportOf(asked, known, job.wallSeconds)
      if (question === 'pace') for (const one of forkChoiceAnswers(report)) onAnswer(one)
      onAnswer(answerTo(question, report))
    })
    return reportOf(asked, found, job.wallSeconds)
  } catch (error) {
    throw error instanceof ThreadsStopped ? job.signal.reason : error
  } finally {
    clearInterval(timer)
    await search.pool.close()
  }
}

async function searchAll(
  search: Search,
  asked: Asked,
  only: Strategy | undefined,
  answer: (question: Question, known: Found) => void,
): Promise<Found> {
  const { pace, settling } = await search.run('pace')
  const forkChoice = settling && (await search.run('forkChoice', settling))
  const calibration = settling && (await search.run('calibrate', settling))
  const paceAttacks = calibration && (await search.run('attackPace', calibration, only))
  const lies = paceAttacks?.lies ?? { minority: [], alone: [] }
  const early = paceAttacks?.violations ?? []
  const confirmPace = pace.steady.lost
    ? search.run('confirmLostPace', asked, pace.steady).then((one) => [one])
    : confirmAll(search, asked, early.filter(isAboutPace), () => 'pace')
  const cheatingSearch = calibration && search.run('cheating', calibration, lies.minority, only)
  const searchPayments = () =>
    forkChoice && search.run('payments', lies.alone, { settling, forkChoice })
  // With cheap rules, starting a second thread would take longer than this search.
  const isCheap = cheatingSearch && (paceAttacks?.operations ?? 0) < minOperationsForThread
  const paymentSearch = isCheap ? cheatingSearch.then(searchPayments) : searchPayments()
  // If an earlier step fails, nobody waits for these two, which then fail as well.
  void Promise.allSettled([cheatingSearch, paymentSearch])
  const first = { pace, forkChoice, calibration, paceAttacks, confirmations: await confirmPace }
  answer('pace', first)
  const cheating = await cheatingSearch
  const isNew = ({ failure, hashShare }: AttackViolation) =>
    !first.confirmations.some(
      ({ violation, isConfirmed }) =>
        isConfirmed && violation.failure === failure && violation.fromHashShare <= hashShare,
    )
  const late = [...early.filter((one) => !isAboutPace(one)), ...(cheating?.violations ?? [])]
  const confirmations = await confirmAll(search, asked, late.filter(isNew), (failure) =>
    failure === 'split' ? 'payments' : 'cheating',
  )
  const second = { ...first, cheating, confirmations: [...first.confirmations, ...confirmations] }
  answer('cheating', second)
  const found = { ...second, payments: await paymentSearch }
  answer('payments', found)
  return found
}

/** Of the attacks on the pace. */
const minOperationsForThread = 15e6

const isAboutPace = ({ failure }: AttackViolation) =>
  failure !== 'split' && failure !== 'failed rule'

/** One confirmation for each kind of failure. */
function confirmAll(
  search: Search,
  asked: Asked,
  violations: readonly AttackViolation[],
  questionOf: (failure: AttackViolation['failure']) => Question,
): Promise<Confirmation[]> {
  const failures = [...new Set(violations.map(({ failure }) => failure))].sort()
  return Promise.all(
    failures.map((failure) => {
      const found = violations.filter((one) => one.failure === failure)
      return search.run('confirmAttack', asked, found, questionOf(failure))
    }),
  )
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

const stepTexts: { readonly [step in Step]: string } = {
  pace: 'measuring the pace',
  forkChoice: 'trying the fork choice',
  payments: 'trying to double spend',
  calibrate: 'measuring honest mining',
  cheating: 'searching for ways to cheat',
  attackPace: 'trying attacks on the pace',
  confirmAttack: 'confirming a violation in the simulator',
  confirmLostPace: 'confirming a violation in the simulator',
}
const progressIntervalMs = 250
/** The search for cheating, that for double spending, and a confirmation. */
const maxParallelSteps = 3

/** Runs the steps of one search in threads. */
class Search {
  readonly pool: ThreadPool<Task, TaskResult>
  readonly #protocol: string
  readonly #settings: StudySettings
  readonly #job: Job
  /** The steps that have begun or wait for a thread, oldest first. */
  readonly #running: Step[] = []

  constructor(protocol: string, settings: StudySettings, threads: number, job: Job) {
    // The blocks of a run then die young, which nearly doubles the speed.
    const options = { resourceLimits: { maxYoungGenerationSizeMb: 192 } }
    const size = Math.min(threads, maxParallelSteps)
    this.pool = new ThreadPool(siblingModule(import.meta.url, 'incentives-worker'), size, options)
    this.#protocol = protocol
    this.#settings = settings
    this.#job = job
  }

  /** A step reports nothing until it ends, so a timer calls this. */
  showProgress(): void {
    const [step] = this.#running
    if (step) this.#job.progress(() => stepTexts[step])
  }

  async run<S extends Step>(step: S, ...given: StepArguments<S>): Promise<StepResult<S>> {
    const task = { protocol: this.#protocol, settings: this.#settings, step, given }
    this.#running.push(step)
    const { value, mistake } = await this.pool.run(task, this.#job.signal)
    this.#running.splice(this.#running.indexOf(step), 1)
    if (mistake !== undefined) throw new UsageError(`${this.#protocol}: ${mistake}`)
    return value as StepResult<S>
  }
}
