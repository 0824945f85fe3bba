import {
  Experiment,
  type PropertyReport,
  planOf,
  type RunReport,
  type Scenario,
  ScenarioError,
} from '@quorate/core/experiments'
import { faultsEndOf, progressBoundOf } from '@quorate/core/experiments/plan/derived-settings'
import { mainViolation } from '@quorate/core/experiments/verdict/verdict'
import type { Evidence } from '@quorate/core/model'
import type { Examined } from '@quorate/core/model/verdict'
import { formatDuration } from '@quorate/core/simulator/faults/units'
import { atLeast } from '@quorate/core/sweep/rates'
import { PromisedProgress } from './promised-progress.ts'
import { drawScenario, type SimulationSubject } from './scenarios.ts'

/** Consecutive simulations, as they are sent to a thread. */
export interface SimulationTask extends SimulationSubject {
  /** The number of the first. */
  readonly first: number
  /** No further run begins after this much work, in events. It is the same on every machine. */
  readonly work: number
}

/** A simulated run that shows a bug. */
export interface FailedRun {
  readonly scenario: Scenario
  readonly property: PropertyReport
  /** The work that each of its events took. */
  readonly workPerEvent: number
}

/** A run that was given up, because its nodes kept each other busy and decided nothing. */
export interface MessageStorm {
  readonly scenario: Scenario
  /** Since the last decision or fault. */
  readonly events: number
  readonly timeMicros: number
}

export interface SimulationResult {
  readonly runs: number
  readonly events: number
  /** For each property, the most that a run examined. */
  readonly examined: readonly (Pick<PropertyReport, 'name' | 'kind'> & Examined)[]
  readonly evidence: readonly Evidence[]
  /** The sets of nodes without which no progress was demanded. */
  readonly neededNodes: readonly string[]
  readonly failure?: FailedRun
  readonly storm?: MessageStorm
}

/** Setting a run up, and this many bytes of messages, each cost as much as so many events. */
const setupWork = 500
const bytesPerWork = 150
/** A run that needs more is given up. */
const maxRunWork = 150_000
/** No log or decision needs this many events per node for its next decision. */
const stormEventsPerNode = 15_000
const eventsPerSlice = 2_000
/** A property that may fail by chance is violated once its failures are less likely than this. */
const significance = 1e-4

/** Runs simulations until one shows a bug, or their work is done. */
export class SimulationBatch {
  readonly #task: SimulationTask
  readonly #promised = new PromisedProgress()
  readonly #examined = new Map<string, SimulationResult['examined'][number]>()
  readonly #evidence = new Map<string, boolean>()
  /** The violations so far of each property that may fail by chance. */
  readonly #violations = new Map<string, number>()
  #drawn = 0
  #runs = 0
  #events = 0
  #work = 0
  #running: Experiment | undefined
  /** The running experiment at its last decision or fault. */
  #progress = { decisions: 0, events: 0 }
  #failure: FailedRun | undefined
  #storm: MessageStorm | undefined

  constructor(task: SimulationTask) {
    this.#task = task
  }

  /** Does a few milliseconds of work. Returns whether the batch is over. */
  advance(): boolean {
    const running = this.#running
    if (!running) {
      if (this.#failure || this.#storm || this.#work + this.#promised.events >= this.#task.work)
        return true
      this.#begin(() => drawScenario(this.#task, this.#task.first + this.#drawn++))
    } else if (running.advance(eventsPerSlice)) {
      if (running.decide()) this.#end(running)
    } else {
      this.#noteProgress(running)
      if (workOf(running) > maxRunWork) this.#end(running)
    }
    return false
  }

  result(): SimulationResult {
    return {
      runs: this.#runs,
      events: this.#events,
      examined: [...this.#examined.values()],
      evidence: [...this.#evidence].map(([name, reached]) => ({ name, reached })),
      neededNodes: [...this.#promised.neededNodes],
      ...(this.#failure && { failure: this.#failure }),
      ...(this.#storm && { storm: this.#storm }),
    }
  }

  #begin(scenario: () => Scenario): void {
    this.#work += setupWork
    this.#progress = { decisions: 0, events: 0 }
    try {
      this.#running = new Experiment(planOf(scenario()), { collectEvidence: true })
    } catch (error) {
      // The protocol need not accept every size and network.
      if (!(error instanceof ScenarioError)) throw error
    }
  }

  #end(experiment: Experiment): void {
    const { plan, world, isOver } = experiment
    this.#running = undefined
    this.#runs += 1
    this.#events += world.trace.length
    this.#work += workOf(experiment)
    for (const { name, reached } of experiment.evidence?.report() ?? [])
      this.#evidence.set(name, reached || this.#evidence.get(name) === true)
    if (!isOver) return this.#noteStorm(experiment)
    const report = experiment.report(0)
    for (const { name, kind, held, examined } of report.properties)
      if (held && examined && examined.count > (this.#examined.get(name)?.count ?? -1))
        this.#examined.set(name, { name, kind, ...examined })
    const property = mainViolation(report.properties)
    if (property && this.#isBug(property, report, experiment)) {
      const workPerEvent = workOf(experiment) / Math.max(1, world.trace.length)
      this.#failure = { scenario: plan.scenario, property, workPerEvent }
    } else if (!property) this.#extendIfStalled(experiment, report)
  }

  #noteProgress({ plan, world, decisions }: Experiment): void {
    if (decisions !== this.#progress.decisions || world.nowMicros < faultsEndOf(plan))
      this.#progress = { decisions, events: world.trace.length }
  }

  /** Such a run would take too long to reach the time bound of liveness. */
  #noteStorm(experiment: Experiment): void {
    const { plan, world } = experiment
    const { shape, requests } = plan.protocol
    const events = world.trace.length - this.#progress.events
    const mustDecide = shape === 'decision' || (shape === 'log' && requests.write)
    if (mustDecide && events >= stormEventsPerNode * plan.nodes && this.#promised.isDue(experiment))
      this.#storm = { scenario: plan.scenario, events, timeMicros: world.nowMicros }
  }

  #isBug({ name, kind }: PropertyReport, { outside }: RunReport, experiment: Experiment): boolean {
    if (outside) return false
    const bound = experiment.plan.protocol.rateBounds?.find(({ property }) => property === name)
    if (!bound) return kind === 'safety' || this.#promised.isDue(experiment)
    const count = (this.#violations.get(name) ?? 0) + 1
    this.#violations.set(name, count)
    return atLeast(count, this.#runs, bound.maxRate) < significance
  }

  /** Only a chaos run goes on by itself until a stall is decided. */
  #extendIfStalled(experiment: Experiment, { properties }: RunReport): void {
    const { plan, world } = experiment
    const isStalled = properties.some(({ kind, undecided }) => kind === 'liveness' && undecided)
    const boundMicros = progressBoundOf(plan)
    const isLongEnough =
      plan.endMicros >= faultsEndOf(plan) + boundMicros + 1_000_000 && !plan.until
    if (!isStalled || plan.chaos || isLongEnough || !this.#promised.isDue(experiment)) return
    const { until: _, ...scenario } = plan.scenario
    const seconds = Math.ceil((world.nowMicros + boundMicros) / 1_000_000) + 1
    this.#begin(() => ({ ...scenario, for: formatDuration(seconds * 1_000_000) }))
  }
}

function workOf({ world }: Experiment): number {
  return world.trace.length + world.transmission.bytes / bytesPerWork
}
