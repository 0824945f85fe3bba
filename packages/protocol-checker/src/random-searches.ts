import type { Ended, Job } from '@quorate/jobs/job'
import { type Trial, trialsOf, userSettingsOf } from '@quorate/model-checker/deep/trials'
import { formatInteger, pluralize, wallTime } from '@quorate/primitives/quantity'
import { protocolFile } from '@quorate/protocols/define-protocol'
import { type LinesNeverRun, mergeLinesNeverRun } from '@quorate/user-code/loader/lines-never-run'
import type { DeepSubject } from './check-subject.ts'
import { runInOrder } from './in-order.ts'
import type { SearchChoice } from './search-choice.ts'
import type { SimulationResult, SimulationTask } from './simulations/simulation-batch.ts'
import { localRunner, runnerFor, type TrialRunner } from './trial-runners.ts'
import {
  isTrial,
  type Task,
  type TaskResult,
  type TrialResult,
  type TrialTask,
  warmUpFor,
} from './trial-task.ts'

/** The trials of a deep search in their order, up to the first violation. */
export interface DeepOutcome extends Ended {
  readonly seed: number
  readonly trials: readonly (TrialResult & { readonly task: TrialTask })[]
}

/** The work of one batch of simulations, in events: about half a second. */
const batchWork = 60_000
/** No batch has this many runs, so no two share one. */
const runsPerBatch = 1_000
/** There is a batch of simulations for so many steps of the short trials, and of the long ones. */
const stepsPerBatch = { short: 300_000, long: 2_500_000 }

/** The simulations of a check, and the trials of its deep search. They can be run in stages. */
export class RandomSearches {
  readonly simulated: SimulationResult[] = []
  /** Undefined unless the protocol is in a file of the user's. */
  linesNeverRun: LinesNeverRun | undefined
  readonly #trials: DeepOutcome['trials'][number][] = []
  readonly #subjectOf: () => DeepSubject
  readonly #steps: number
  readonly #choice: SearchChoice
  readonly #job: Job
  #planned: Iterator<Trial, undefined> | undefined
  /** The trials that have been planned but not started, in their order. */
  readonly #upcoming: Trial[] = []
  #stepsLeft: number
  /** The steps of the trials that were skipped. No other trial gets them. */
  #skippedSteps = 0
  /** The batches of simulations after the first: how many have started, and how many are due after the trials so far. */
  readonly #batches = { started: 0, due: 0 }
  #runner: TrialRunner | undefined
  /** The time of the stages that are over. */
  #seconds = 0
  /** Whether the job was aborted during one of these stages, rather than during an exhaustive search between them. */
  #wasInterrupted = false

  /** @param subject called late, since an exhaustive search may find that a world has to be skipped */
  constructor(subject: () => DeepSubject, steps: number, choice: SearchChoice, job: Job) {
    this.#subjectOf = subject
    this.#steps = this.#stepsLeft = steps
    this.#choice = choice
    this.#job = job
  }

  get #subject(): DeepSubject {
    return this.#subjectOf()
  }

  /** Undefined if no trial has run. */
  get deep(): DeepOutcome | undefined {
    if (this.#trials.length === 0) return undefined
    return {
      seed: this.#choice.seed,
      trials: this.#trials,
      wallSeconds: this.#seconds,
      interrupted: this.#wasInterrupted,
    }
  }

  get hasFailed(): boolean {
    return Boolean(this.simulated.at(-1)?.failure ?? this.#trials.at(-1)?.result.violation)
  }

  /** The same searches from the start, without guessed values. They get what is left of a time budget. */
  withoutGuesses(): RandomSearches {
    const subject = () => ({
      ...this.#subject,
      inputs: { ...this.#subject.inputs, withoutGuesses: true },
    })
    const { budgetSeconds: total } = this.#choice
    const choice = { ...this.#choice, budgetSeconds: total && total - this.#seconds }
    return new RandomSearches(subject, this.#steps, choice, this.#job)
  }

  /** The first batch of simulations. It runs here, since most mistakes show before a thread has started. */
  runFirstSimulations(): Promise<void> {
    const tasks = [this.#batch(0)]
    return this.#run(() => tasks.pop(), localRunner(this.#job))
  }

  /** The short trials, and more simulations between them. */
  runShortTrials(): Promise<void> {
    let warmUps: Task[] | undefined
    // Only threads collect coverage, so one of them repeats the first batch.
    const repeated = protocolFile(this.#subject.name) === undefined ? [] : [this.#batch(0)]
    return this.#run((seconds) => {
      const trial = this.#nextTrial(seconds)
      // The second trial has another strategy, and in a Byzantine protocol it is the first with lies.
      warmUps ??= [trial, this.#nextTrial(seconds, 1), this.#batch(0)].flatMap((one) =>
        one ? warmUpFor(one) : [],
      )
      const task = trial?.isShort ? this.#trialOrBatch(trial) : repeated.pop()
      return task && { ...task, warmUps }
    })
  }

  /** All the trials that are left, with simulations between them if there were any before. */
  async runTrials(): Promise<void> {
    // A long trial is skipped or run only after all short ones have ended, so that threads cannot change the choice.
    if (this.#maySkip) await this.#run((seconds) => this.#nextTask(seconds, true))
    if (this.hasFailed || this.#job.signal.aborted) return
    await this.#run((seconds) => this.#nextTask(seconds, false))
  }

  async close(): Promise<void> {
    await this.#runner?.close()
  }

  /** @param next is given the seconds that all stages have taken so far */
  async #run(next: (seconds: number) => Task | undefined, runner?: TrialRunner): Promise<void> {
    const job = this.#job
    const startSeconds = job.wallSeconds - this.#seconds
    const seconds = () => job.wallSeconds - startSeconds
    const stream = {
      next: () => next(seconds()),
      finished: (task: Task, result: TaskResult) => this.#note(task, result),
      progress: (current: Task | undefined) => this.#progressLine(current, seconds()),
    }
    try {
      await runInOrder(stream, runner ?? (await this.#sharedRunner()), job)
    } finally {
      this.#seconds = seconds()
      this.#wasInterrupted = job.signal.aborted
    }
  }

  async #sharedRunner(): Promise<TrialRunner> {
    this.#runner ??= await runnerFor(this.#subject, this.#steps, this.#choice, this.#job)
    return this.#runner
  }

  #note(task: Task, done: TaskResult): void {
    const { linesNeverRun: lines } = done
    if (lines) this.linesNeverRun = mergeLinesNeverRun(this.linesNeverRun ?? lines, lines)
    if (!('simulated' in done)) this.#trials.push({ ...done, task: task as TrialTask })
    else if ((task as SimulationTask).first > 0 || this.simulated.length === 0)
      this.simulated.push(done.simulated)
  }

  #batch(batch: number): SimulationTask {
    const { name: protocol, inputs } = this.#subject
    const { parameters = {}, properties } = userSettingsOf(inputs)
    const { seed } = this.#choice
    const { nodes, withoutGuesses } = inputs
    const first = batch * runsPerBatch
    return { protocol, nodes, parameters, properties, withoutGuesses, seed, first, work: batchWork }
  }

  /**
   * The next trial, within the steps and the time that are left. It stays the next until it is taken.
   * @param ahead 1 for the trial after that
   */
  #nextTrial(seconds: number, ahead: 0 | 1 = 0): TrialTask | undefined {
    const { budgetSeconds } = this.#choice
    const maxMs = budgetSeconds && (budgetSeconds - seconds) * 1000
    // The steps of a pass are rounded, so a few may be left after it.
    const isUsedUp = this.#stepsLeft <= Math.min(this.#steps / 1000, 1000)
    if (isUsedUp || (maxMs !== undefined && maxMs <= 0)) return undefined
    // A healed network would storm too, and its fair runs would fill the memory.
    const withoutHealing = this.simulated[0]?.storm !== undefined
    this.#planned ??= trialsOf({ ...this.#subject.inputs, withoutHealing, seed: this.#choice.seed })
    while (this.#upcoming.length <= ahead) {
      const { value } = this.#planned.next()
      if (!value) return undefined
      this.#upcoming.push(value)
    }
    const trial = this.#upcoming[ahead] as Trial
    const steps = Math.min(trial.steps, this.#stepsLeft)
    return { ...trial, protocol: this.#subject.name, steps, ...(maxMs && { maxMs }) }
  }

  /** Whoever sets the steps or the time gets all of that work. */
  get #maySkip(): boolean {
    return this.#choice.steps === undefined
  }

  #nextTask(seconds: number, onlyShort: boolean): Task | undefined {
    for (;;) {
      const trial = this.#nextTrial(seconds)
      if (!trial || (onlyShort && !trial.isShort)) return undefined
      // The simulations that are due after a trial still run if it is skipped, since they find other bugs.
      const task = this.simulated.length > 0 ? this.#trialOrBatch(trial) : this.#take(trial)
      if (task !== trial || !this.#isRedundant(trial)) return task
      this.#skippedSteps += trial.steps
    }
  }

  /** Whether this is a long trial in a world whose short trial was saturated. Worlds of one name may differ. */
  #isRedundant({ isShort, world, liveness }: Trial): boolean {
    if (isShort || !this.#maySkip) return false
    return this.#trials.some(
      ({ task, result }) =>
        task.isShort &&
        result.isSaturated &&
        (task.liveness || !liveness) &&
        JSON.stringify(task.world) === JSON.stringify(world),
    )
  }

  #trialOrBatch(trial: TrialTask): Task {
    const batches = this.#batches
    if (batches.started + 1 <= batches.due) return this.#batch(++batches.started)
    batches.due += trial.steps / stepsPerBatch[trial.isShort ? 'short' : 'long']
    return this.#take(trial)
  }

  #take(trial: TrialTask): TrialTask {
    this.#upcoming.shift()
    this.#stepsLeft -= trial.steps
    return trial
  }

  #progressLine(current: Task | undefined, seconds: number): string {
    if (current && !isTrial(current))
      return `simulations: ${pluralize(
        this.simulated.reduce((sum, { runs }) => sum + runs, 0),
        'run',
      )}`
    const { budgetSeconds } = this.#choice
    const done = stepsOf(this.#trials)
    const share =
      budgetSeconds === undefined
        ? `${formatInteger(done)} of ${pluralize(this.#steps - this.#skippedSteps, 'step')}`
        : `${pluralize(done, 'step')}, ${wallTime(Math.max(0, Math.round(budgetSeconds - seconds)))} left`
    return `deep search: ${share}${current ? `; ${current.world.name}` : ''}`
  }
}

/** The steps that these trials have taken. */
export function stepsOf(trials: DeepOutcome['trials']): number {
  return trials.reduce(
    (sum, { result: { certainty } }) => sum + (certainty.kind === 'sampled' ? certainty.steps : 0),
    0,
  )
}
