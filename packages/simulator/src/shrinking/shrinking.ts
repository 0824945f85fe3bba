import { refuseRemovedMembers } from '@quorate/primitives/removed-members'
import {
  ProtocolError,
  protocolErrorText,
  thrownLocationOf,
} from '@quorate/protocol-api/contract/protocol-error'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { Experiment } from '../experiments/experiment.ts'
import { statedScenario } from '../experiments/plan/derived-settings.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import { planOf } from '../experiments/plan/plan-of.ts'
import type { PropertyReport } from '../experiments/report.ts'
import { type Scenario, ScenarioError, scenarioSchema } from '../experiments/scenario/scenario.ts'
import { upgradeScenario } from '../experiments/scenario/upgrade-scenario.ts'
import { mainViolation } from '../experiments/verdict/verdict.ts'
import { AllowedRuns, type KeptSettings } from './allowed-runs.ts'
import {
  type Candidate,
  type FailingRun,
  lengthOf,
  type Reductions,
  type Search,
} from './reduction.ts'
import { reductions } from './reductions.ts'
import { type RunSize, sizeOf } from './run-size.ts'
import { stopUnlessStalled } from './shorter-liveness.ts'
import { TriedScenarios } from './tried-scenarios.ts'

/**
 * The budget of all tests together: `budgetFactor` times the events of the run, within these two
 * bounds.
 */
const budgetFactor = 20
const minBudget = 1_500_000
const maxBudget = 3_000_000
/** A run that exceeds the best by more than this factor plus these events is not a reduction. */
const longerFactor = 1.25
const longerEvents = 100
/**
 * The control run of the original stall ends after this many times its events. One that goes on for so long makes
 * progress, and could take a hundred times as many.
 */
const firstControlFactor = 3
/** The cost of setting a simulator up, counted in events. */
const setupEvents = 200

/** The options of `shrink`. */
export interface ShrinkOptions {
  /**
   * The budget: the total number of events in all the runs that shrinking tries. The default is 20 times the events of
   * the original run, but at least 1.5 million and at most 3 million.
   */
  readonly maxEvents?: number
  /**
   * The number of nodes and the parameters that the user has set. They say which system is tested, so they are not
   * shrunk. By default, all parameters are kept that chaos did not draw.
   */
  readonly keep?: KeptSettings | undefined
}

/** The result of shrinking a failing run. */
export interface Shrunk {
  /** The shrunk scenario. Its `expect` names the violation. */
  readonly scenario: Scenario
  /** The property that both the original and the shrunk run violate. */
  readonly property: string
  /** The violation's message in the shrunk run. */
  readonly because: string
  /** The size of the original run. */
  readonly from: RunSize
  /** The size of the shrunk run. */
  readonly to: RunSize
  /** True if the result is minimal; false if the budget ran out first. */
  readonly complete: boolean
  /** The number of runs that were tried. */
  readonly tests: number
  /** The total number of events in the runs that were tried. */
  readonly testedEvents: number
}

/**
 * Shrinks a failing run to a small one that violates the same property. It tries fewer nodes, Byzantine
 * nodes, faults, clients and commands, a simpler world and a shorter run. If the protocol's model allows it,
 * it also removes irrelevant deliveries and timeouts by delta debugging. It ends when the run is minimal, or
 * when the budget is spent.
 *
 * It is deterministic. It advances in slices, so that a caller can show progress, or interrupt it and take
 * the best result so far.
 */
export class Shrinking {
  /** The number of runs tried so far, and of their events. */
  tests = 0
  testedEvents = 0
  over = false
  /** The run that is being shrunk; undefined until the original run has ended, and if that has no violation. */
  best: FailingRun | undefined = undefined
  private from: RunSize | undefined
  /** The smallest minimal run so far. */
  private settled: FailingRun | undefined
  private readonly given: Scenario
  private readonly givenBudget: number | undefined
  private budget = Number.POSITIVE_INFINITY
  private readonly keep: KeptSettings | undefined
  private allowed: AllowedRuns | undefined
  /** The scenarios that did not reproduce the violation. */
  private readonly failed = new TriedScenarios()
  private search: Reductions | undefined
  private running: Experiment | undefined
  /** The event limit of the current run. */
  private eventLimit = Number.POSITIVE_INFINITY
  /** True during the last run, which verifies the result from its scenario alone. */
  private verifying = false
  /** A failing run, while its control run is under way: see `controlOf`. */
  private unconfirmed: FailingRun | undefined
  /** True if the original's control run holds. That of every reduced run must then hold too. */
  private needsControl = true
  /** The current run only drops steps, so it cannot violate anything new. */
  private onlyDropsSteps = false

  /** @throws ScenarioError for a scenario that cannot be run */
  constructor(scenario: Scenario, options: ShrinkOptions = {}) {
    this.given = scenario
    this.keep = options.keep
    refuseRemovedMembers('shrinkOptions', options)
    this.givenBudget = options.maxEvents
    this.running = experimentOf(planOf(scenario))
  }

  /**
   * Runs about `maxEvents` events.
   * @returns true once shrinking is over
   */
  advance(maxEvents: number): boolean {
    let left = maxEvents
    while (!this.over && left > 0) {
      if (!this.running) {
        this.over = true
        break
      }
      const { trace } = this.running.world
      const before = trace.length
      const room = this.eventLimit - before
      if (this.advanceRun(this.running, Math.min(left, room))) left -= setupEvents
      left -= trace.length - before
    }
    return this.over
  }

  /** Advances the current run, and judges it if it ends. Returns whether it did. */
  private advanceRun(experiment: Experiment, events: number): boolean {
    let isFailed = false
    try {
      const ended = events <= 0 || experiment.advance(events)
      if (!ended && experiment.world.trace.length < this.eventLimit) return false
    } catch (error) {
      // A user's checker may throw only in a smaller scenario. That candidate is then rejected.
      if (!this.search || this.verifying || protocolErrorText(error) === undefined) throw error
      isFailed = true
    }
    this.judge(experiment, isFailed)
    return true
  }

  /** Runs to the end. */
  finish(): this {
    while (!this.advance(Number.POSITIVE_INFINITY));
    return this
  }

  /** The best result so far; undefined if the original run has no violation, or has not ended yet. */
  get result(): Shrunk | undefined {
    const { from, settled } = this
    const best = settled ?? this.best
    if (!best || !from) return undefined
    const { name, witness } = best.property
    return {
      scenario: inReadingOrder({
        ...statedScenario({ ...best.plan, scenario: upgradeScenario(best.scenario) }),
        expect: { verdict: 'violated', property: name },
      }),
      property: name,
      because: `${name}: ${witness?.message}`,
      from,
      to: sizeOf(best.experiment),
      complete: settled !== undefined,
      tests: this.tests,
      testedEvents: this.testedEvents,
    }
  }

  private judge(experiment: Experiment, isFailed: boolean): void {
    this.tests++
    this.testedEvents += lengthOf({ experiment }) + setupEvents
    const leavesModel =
      !this.unconfirmed && !this.verifying && this.allowed?.allowsRun(experiment) === false
    const property =
      isFailed || leavesModel
        ? undefined
        : violatedIn(experiment, (this.unconfirmed ?? this.best)?.property)
    const { plan } = experiment
    if (this.unconfirmed) this.judgeControl(this.unconfirmed, property !== undefined)
    else if (this.verifying) this.verified(experiment, property)
    else if (!property) this.tried(undefined, plan.scenario)
    else {
      const shown = { scenario: plan.scenario, plan, experiment, property }
      const control = this.needsControl && !this.onlyDropsSteps && controlOf(shown)
      if (control && !this.controlHolds(shown)) this.startControl(shown, control)
      else this.tried(shown, plan.scenario)
    }
  }

  /** A run that differs from the best one only in its faults and commands has the same control run, if that has no faults. */
  private controlHolds({ plan, scenario }: FailingRun): boolean {
    const withoutFaults = (one: Scenario) =>
      JSON.stringify(inReadingOrder({ ...one, faults: [], commands: [], for: '' }))
    const { best } = this
    if (!best || plan.mutant || plan.endMicros > best.plan.endMicros) return false
    return withoutFaults(scenario) === withoutFaults(best.scenario)
  }

  private startControl(shown: FailingRun, control: Plan): void {
    this.unconfirmed = shown
    if (this.best) this.eventLimit = notMuchLonger(lengthOf(shown))
    else if (shown.property.kind === 'liveness')
      this.eventLimit = notMuchLonger(firstControlFactor * lengthOf(shown))
    this.running = trialOf(control)
  }

  private judgeControl(unconfirmed: FailingRun, controlFails: boolean): void {
    this.unconfirmed = undefined
    const isGiven = !this.best
    if (isGiven) this.needsControl = !controlFails
    // This is another failure, so the scenario is not tried again for more events either.
    if (controlFails && !isGiven) this.eventLimit = Number.POSITIVE_INFINITY
    this.tried(controlFails && !isGiven ? undefined : unconfirmed, unconfirmed.plan.scenario)
  }

  private verified(experiment: Experiment, property: PropertyReport | undefined): void {
    const { plan } = experiment
    if (!property) {
      const what = `the shrunk run does not show the violation of ${this.best?.property.name}`
      if (userProtocolNamed(plan.protocol.name) === undefined) throw new Error(what)
      throw new ProtocolError(
        `${what} when it is repeated, so the protocol is not deterministic: take time and randomness from the host, and keep all state in the node`,
      )
    }
    const shown = { scenario: plan.scenario, plan, experiment, property }
    if (this.settled) this.settled = shown
    else this.best = shown
    this.running = undefined
  }

  private tried(shown: FailingRun | undefined, scenario: Scenario): void {
    const isGiven = !this.search
    if (shown) this.best = shown
    else this.failed.add(scenario, this.eventLimit)
    if (shown && isGiven) this.begin(shown)
    this.running = this.next(shown !== undefined)
  }

  private begin({ experiment }: FailingRun): void {
    if (!this.best) return
    this.from = sizeOf(experiment)
    const { events } = this.from
    const defaultBudget = Math.min(maxBudget, Math.max(minBudget, events * budgetFactor))
    this.budget = this.testedEvents + (this.givenBudget ?? defaultBudget)
    this.allowed = new AllowedRuns(experiment, this.keep)
    this.best = { ...this.best, scenario: this.given }
    this.search = reductions(this.searchFrom(this.best))
  }

  private searchFrom(first: FailingRun): Search {
    const spentBefore = this.testedEvents
    const budget = Math.max(1, this.budget - spentBefore)
    return {
      best: () => this.best ?? first,
      settle: () => {
        if (this.best && (!this.settled || isSmaller(this.best, this.settled)))
          this.settled = this.best
      },
      spentEvents: () => this.testedEvents - spentBefore,
      spentShare: () => (this.testedEvents - spentBefore) / budget,
    }
  }

  /**
   * The next run to try. If there is none, or the budget is spent, the one that verifies the
   * result.
   */
  private next(shown: boolean): Experiment | undefined {
    const { search } = this
    if (!search) return undefined
    let answer = shown
    while (this.testedEvents < this.budget) {
      const step = search.next(answer)
      if (step.done) break
      const { value: candidate } = step
      const { scenario, eventLimit = notMuchLonger(this.best ? lengthOf(this.best) : 0) } =
        candidate
      const plan = this.failed.has(scenario, eventLimit) ? undefined : this.planWithin(candidate)
      const trial = plan && startedTrial(plan, candidate.recordSendings)
      if (trial) {
        if (this.best) stopUnlessStalled(trial, this.best)
        this.eventLimit = eventLimit
        this.onlyDropsSteps = candidate.onlyDropsSteps ?? false
        return trial
      }
      answer = false
    }
    return this.lastRun()
  }

  /** Users of the result have nothing but its data, so the last run is made from that. */
  private lastRun(): Experiment | undefined {
    const { result } = this
    this.verifying = true
    this.eventLimit = notMuchLonger(result?.to.events ?? 0)
    return result && experimentOf(planOf(JSON.parse(JSON.stringify(result.scenario)) as Scenario))
  }

  /**
   * A candidate's plan; undefined if it is invalid, or may not replace the original run.
   */
  private planWithin(candidate: Candidate): Plan | undefined {
    try {
      const plan = candidate.plan ?? planOf(candidate.scenario)
      return this.allowed?.allowsPlan(plan) ? plan : undefined
    } catch (error) {
      if (error instanceof ScenarioError) return undefined
      throw error
    }
  }
}

/**
 * Shrinks a failing scenario to a small one that violates the same property. It removes nodes, faults,
 * clients and steps by delta debugging, and is deterministic.
 * @returns undefined if the run has no violation
 * @throws ScenarioError for an invalid scenario
 */
export function shrink(scenario: Scenario, options: ShrinkOptions = {}): Shrunk | undefined {
  return new Shrinking(scenario, options).finish().result
}

/**
 * The same run without the presumed cause of its violation. If that fails too, the failure has another cause. The
 * cause is the planted bug or, for the liveness of a user's protocol, the faults: a smaller cluster may never
 * make progress for a reason of its own.
 */
function controlOf({ plan, property, experiment }: FailingRun): Plan | undefined {
  if (plan.mutant) return { ...plan, node: plan.protocol.node, mutant: undefined }
  if (property.kind !== 'liveness' || !userProtocolNamed(plan.protocol.name)) return undefined
  // A chaos run goes on beyond its planned end, until progress is due.
  const endMicros = Math.max(plan.endMicros, experiment.world.nowMicros)
  // The clients draw their commands, or a stall that listed commands cause alone would have to keep a needless fault.
  const { commands: _, ...drawn } = plan
  return { ...drawn, endMicros, chaos: false, faults: [], steps: undefined, byzantine: new Map() }
}

/** The experiment for the original run or the result. */
function experimentOf(plan: Plan): Experiment {
  return new Experiment(plan, { recordTrace: true })
}

/**
 * The experiment for an intermediate trial. The original and the result check the schema, so trials skip
 * that.
 */
function trialOf(plan: Plan, recordSendings = false): Experiment {
  return new Experiment(plan, {
    recordTrace: true,
    recordCauses: recordSendings,
    recordSendings,
    checksSchema: false,
  })
}

/** Undefined if a user's checker fails as the nodes start. */
function startedTrial(plan: Plan, recordSendings: boolean | undefined): Experiment | undefined {
  try {
    return trialOf(plan, recordSendings)
  } catch (error) {
    if (protocolErrorText(error) === undefined) throw error
    return undefined
  }
}

/** The most events that a reduction of a run may have. */
function notMuchLonger(events: number): number {
  return events * longerFactor + longerEvents
}

function isSmaller(one: FailingRun, other: FailingRun): boolean {
  return lengthOf(one) < lengthOf(other)
}

/** Sorts the settings into the reading order of the schema: protocol, network, faults, steps. */
function inReadingOrder(scenario: Scenario): Scenario {
  const names = Object.keys(scenarioSchema.properties) as (keyof Scenario)[]
  const said = names.filter((name) => scenario[name] !== undefined)
  return Object.fromEntries(said.map((name) => [name, scenario[name]])) as unknown as Scenario
}

/**
 * The violation in a run that counts as the same as `original`; without an original, the one that the
 * verdict names. All exceptions violate the same property, so they must also come from the same line.
 * Otherwise shrinking could replace one bug of a user's protocol by another.
 */
function violatedIn(
  experiment: Experiment,
  original: PropertyReport | undefined,
): PropertyReport | undefined {
  if (!original) return mainViolation(experiment.properties())
  const isSame = (property: PropertyReport) =>
    property.name === original.name && locationOf(property) === locationOf(original)
  return mainViolation(experiment.properties(original.name === 'linearizability').filter(isSame))
}

function locationOf({ name, witness }: PropertyReport): string | undefined {
  return name === 'assertion' ? thrownLocationOf(witness?.message ?? '') : undefined
}
