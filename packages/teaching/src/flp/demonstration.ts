import type { Step } from '@quorate/model-checker/world/step'
import { Random } from '@quorate/primitives/random'
import { maxOf, minOf } from '@quorate/protocol-api'
import { doubt, findingOf, judge } from '@quorate/protocol-api/contract/verdict'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { Verdict } from '@quorate/simulator/experiments/report'
import { ScenarioError } from '@quorate/simulator/experiments/scenario/scenario'
import { Adversary, type Stage } from './adversary.ts'
import {
  AsynchronousSystem,
  noCoin,
  RandomisedProtocol,
  SafetyViolation,
  type ScheduleEvent,
} from './asynchronous-system.ts'
import { CoinRuns } from './coin-runs.ts'
import { unarmed } from './configuration.ts'
import {
  type InitialConfiguration,
  initialConfigurations,
  isBivalent,
} from './initial-configurations.ts'
import { LookAhead, type Schedule, type Witnesses } from './look-ahead.ts'
import type { BoundedReport, FlpReport, ScheduleReport, StepsToDecide, Valency } from './report.ts'
import type { FlpSettings } from './settings.ts'

const coinRuns = 100

/** How it ended. */
interface Ending {
  readonly verdict: Verdict
  readonly because?: string
  readonly violation?: NonNullable<FlpReport['violation']>
}

/**
 * Demonstrates the FLP result on a protocol (Michael J. Fischer, Nancy A. Lynch and Michael S. Paterson,
 * "Impossibility of Distributed Consensus with One Faulty Process", Journal of the ACM, 1985). It builds a
 * schedule in which every message is received, no process crashes, and none ever decides. Then it shows the
 * two ways around the result: a bound on delays, and randomization.
 *
 * It runs incrementally, so that a caller can show progress or stop it.
 */
export class FlpDemonstration {
  readonly settings: FlpSettings
  readonly #system: AsynchronousSystem
  readonly #lookAhead: LookAhead
  readonly #initial: InitialConfiguration[] = []
  readonly #stages: Stage[] = []
  #start: InitialConfiguration | undefined = undefined
  #adversary: Adversary | undefined = undefined
  #bounded: BoundedReport | undefined = undefined
  #coins: CoinRuns | undefined = undefined
  #ending: Ending | undefined = undefined
  readonly #work: Iterator<void>

  constructor(settings: FlpSettings) {
    const { protocol, node: nodeClass, nodes, seed, values } = settings
    this.settings = settings
    this.#system = new AsynchronousSystem({ protocol, nodeClass, nodes, values })
    const random = new Random(seed).split('look ahead')
    this.#lookAhead = new LookAhead(this.#system, noCoin, random)
    this.#work = this.#demonstrate()
  }

  /**
   * Does a slice of the work.
   * @returns true once it is finished
   * @throws ScenarioError for a randomized protocol
   */
  advance(): boolean {
    if (this.#ending) return true
    try {
      this.#work.next()
    } catch (error) {
      if (error instanceof RandomisedProtocol) {
        const { title } = this.settings.protocol
        throw new ScenarioError(
          `${title} is randomized, and the theorem is about deterministic protocols: choose one such as paxos`,
        )
      }
      if (!(error instanceof SafetyViolation)) throw error
      this.#ending = this.#broken(error)
    }
    return this.#ending !== undefined
  }

  /** A short description of the progress. */
  get progress(): string {
    const { nodes, steps } = this.settings
    if (this.#coins) return `${this.#coins.count} of ${coinRuns} runs with coins`
    if (this.#adversary) return `${this.#adversary.configuration.steps} of ${steps} steps`
    return `${this.#initial.length} of ${2 ** nodes} initial configurations`
  }

  *#demonstrate(): Generator<void> {
    const system = this.#system
    for (const initial of initialConfigurations(system, this.#lookAhead, noCoin)) {
      this.#initial.push(initial)
      if (isBivalent(initial.witnesses)) this.#start ??= initial
      yield
    }
    if (!this.#start) {
      this.#ending = {
        verdict: 'inconclusive',
        because: 'no initial configuration was found from which both values can be decided',
      }
      return
    }
    const coins = { real: noCoin, supposed: noCoin }
    this.#adversary = new Adversary(system, this.#lookAhead, this.#start, coins)
    while (this.#adversary.configuration.steps < this.settings.steps) {
      const stage = this.#adversary.extend('thorough')
      if (!stage) {
        const because = `no way was found to keep the outcome open beyond step ${this.#adversary.configuration.steps}`
        this.#ending = { verdict: 'inconclusive', because }
        return
      }
      if (!isBivalent(stage.witnesses))
        throw new Error('the schedule that the look-ahead found cannot be taken')
      this.#stages.push(stage)
      yield
    }
    this.#bounded = this.#runBounded()
    yield
    this.#coins = new CoinRuns()
    for (let run = 0; run < coinRuns; run += 1) {
      this.#coins.run(this.settings.seed + run)
      yield
    }
    this.#ending = this.#conclude(this.#bounded)
  }

  #conclude(bounded: BoundedReport): Ending {
    const { runs = 0, decided = 0 } = this.#coins?.report() ?? {}
    return judge([
      findingOf({
        verdict: bounded.verdict,
        because: `where delays are bounded: ${bounded.because}`,
      }),
      doubt(decided < runs ? `${runs - decided} runs with coins ended undecided` : undefined),
    ])
  }

  #broken(error: SafetyViolation): Ending {
    const { property, message, proposals, schedule } = error
    const path = this.#viewAll([...(this.#adversary?.history ?? []), ...schedule])
    const { title, synchrony } = this.settings.protocol
    // A protocol that assumes a bound on delays guarantees nothing without it.
    const outside =
      synchrony === 'synchronous'
        ? `${title} needs a bound on delays, and this model has none: `
        : ''
    return {
      verdict: 'violated',
      because: `${outside}${property}: ${message}`,
      violation: { property, message, proposals: this.#valuesAt(proposals), path },
    }
  }

  /** Runs the same protocol on a network with bounded delays. */
  #runBounded(): BoundedReport {
    const { name: protocol, nodes, seed } = this.settings
    const experiment = new Experiment(
      planOf({ protocol, nodes, seed, synchrony: 'sync' }),
    ).complete()
    const { verdict, because, virtualSeconds, replay } = experiment.report(0)
    return {
      verdict,
      ...(because === undefined ? {} : { because }),
      decisions: experiment.decisions,
      virtualSeconds,
      replay,
    }
  }

  /** The result so far; inconclusive until `advance` has returned true. */
  report(wallSeconds: number): FlpReport {
    const { name, nodes, seed, steps, values } = this.settings
    const ending = this.#ending ?? { verdict: 'inconclusive', because: 'interrupted' }
    return {
      schema: 'quorate.flp/1',
      protocol: name,
      nodes,
      seed,
      stepsAsked: steps,
      ...ending,
      values,
      initial: this.#initial.map(({ configuration, witnesses }) => ({
        proposals: this.#valuesAt(configuration.proposals),
        valency: valencyOf(witnesses),
        stepsToDecide: this.#stepsToDecide(witnesses),
      })),
      start: this.#start ? this.#initial.indexOf(this.#start) : null,
      stages: this.#stages.map(({ process, before, event, waitedSteps, witnesses }) => ({
        process,
        before: this.#viewAll(before),
        event: event ? this.#system.view(event) : null,
        waitedSteps,
        stepsToDecide: this.#stepsToDecide(witnesses),
      })),
      schedule: this.#adversary ? this.#scheduleReport(this.#adversary) : null,
      bounded: this.#bounded ?? null,
      coins: this.#coins && this.#coins.count > 0 ? this.#coins.report() : null,
      wallSeconds,
    }
  }

  #scheduleReport(adversary: Adversary): ScheduleReport {
    const { configuration, history, received, witnesses } = adversary
    const { steps, sentAt } = configuration
    const armed = configuration.armedAt.flat().filter((at) => at !== unarmed)
    const oldestPendingSteps = sentAt.length > 0 ? steps - minOf(sentAt) : 0
    return {
      steps,
      received,
      timeouts: steps - received,
      stepsOfProcess: this.#system.nodes.map(
        (process) => history.filter(({ node }) => node === process).length,
      ),
      longestWaitSteps: Math.max(adversary.longestWaitSteps, oldestPendingSteps),
      longestTimerSteps: maxOf(
        armed.map((at) => steps - at),
        adversary.longestTimerSteps,
      ),
      pending: sentAt.length,
      oldestPendingSteps,
      witnesses: this.#byValue((value) => this.#viewAll(witnesses[value] ?? [])),
    }
  }

  #stepsToDecide(witnesses: Witnesses): StepsToDecide {
    return this.#byValue((value) => witnesses[value]?.length ?? null)
  }

  #byValue<T>(of: (value: 0 | 1) => T): { readonly [value: string]: T } {
    const [zero, one] = this.settings.values
    return { [zero]: of(0), [one]: of(1) }
  }

  #valuesAt(indexes: readonly number[]): string[] {
    return indexes.map((index) => this.settings.values[index] as string)
  }

  #viewAll(schedule: Schedule): Step[] {
    return schedule.map((event: ScheduleEvent) => this.#system.view(event))
  }
}

function valencyOf(witnesses: Witnesses): Valency {
  const found = witnesses.filter((schedule) => schedule !== undefined).length
  return found === 2 ? 'bivalent' : found === 1 ? 'univalent' : 'unknown'
}
