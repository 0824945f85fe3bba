import type { Evidence } from '@quorate/protocol-api'
import { compareExamined, type Examined } from '@quorate/protocol-api/contract/verdict'
import type { DeclaredFault } from '@quorate/protocol-api/system-model/declared-faults'
import type { NeededNodes } from '@quorate/protocol-api/system-model/needed-nodes'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { guessedParameters } from '@quorate/protocol-api/worlds/small-counts'
import {
  Experiment,
  type Plan,
  type PropertyReport,
  planOf,
  type RunReport,
  type Scenario,
  ScenarioError,
} from '@quorate/simulator/experiments'
import { faultsEndOf, progressBoundOf } from '@quorate/simulator/experiments/plan/derived-settings'
import { mainViolation } from '@quorate/simulator/experiments/verdict/verdict'
import { explicitScenario } from '@quorate/simulator/shrinking/explicit-scenario'
import type { BacklogSummary } from '@quorate/simulator/simulation/network/backlog'
import { delayPatternOf } from '@quorate/simulator/simulation/network/synchrony'
import {
  type DrawnOutcome,
  DrawnTransactions,
} from '@quorate/simulator/simulation/workload/drawn-transactions'
import { atLeast } from '@quorate/simulator/sweep-rows/rates'
import { type PropertyBehaviour, SpecificationProbe } from '../remarks/specification-probe.ts'
import { AimedRuns } from './aimed-runs.ts'
import { doublesEveryMessage, PartitionRuns } from './partition-runs.ts'
import { PromisedProgress } from './promised-progress.ts'
import { addRefusals, type RefusedRuns, refusedRun } from './refused-runs.ts'
import { drawScenario, type SimulationSubject } from './scenarios.ts'
import { SeenFaults } from './seen-faults.ts'

/** Consecutive simulations, as they are sent to a thread. */
export interface SimulationTask extends SimulationSubject {
  /** The number of the first. */
  readonly first: number
  /** No further run begins after this much work, in events, apart from aimed runs. It is the same on every machine. */
  readonly work: number
}

/** A simulated run that shows a bug. */
export interface FailedRun {
  readonly scenario: Scenario
  readonly property: PropertyReport
  /** The work that each of its events took. */
  readonly workPerEvent: number
}

/** A run that was given up, because its messages multiplied, or its nodes kept each other busy and decided nothing. */
export interface MessageStorm {
  readonly scenario: Scenario
  /** Since the last decision or fault. */
  readonly events: number
  /** Present if the messages multiplied. */
  readonly backlog?: BacklogSummary
}

export interface SimulationResult {
  readonly runs: number
  /** The runs that were stopped before their end. Only their safety was judged. */
  readonly cutShort: number
  /** The runs whose history was too hard for the check of linearizability. */
  readonly undecided: number
  readonly events: number
  /** For each property, the most that a run examined. */
  readonly examined: readonly (Pick<PropertyReport, 'name' | 'kind'> & Examined)[]
  readonly evidence: readonly Evidence[]
  /** The kinds of fault that the runs were seen to make. */
  readonly faults: readonly DeclaredFault[]
  /** The kinds of the protocol's own commands that clients have sent. */
  readonly commandKinds: readonly string[]
  /** The values that each parameter had. */
  readonly parameters: { readonly [name: string]: readonly number[] }
  /** The sets of nodes without which no progress was demanded. */
  readonly neededNodes: NeededNodes
  /** What the protocol's monitors and goals have done. */
  readonly behaviours: readonly PropertyBehaviour[]
  /** For a chain with a state: how many were applied, and what became of each drawn text. */
  readonly transactions: { readonly applied: number; readonly outcomes: readonly DrawnOutcome[] }
  readonly failure?: FailedRun
  /** The first run that was given up. The batch goes on after it. */
  readonly storm?: MessageStorm
  readonly refused?: RefusedRuns
}

/** Setting a run up, and this many bytes of messages, each cost as much as so many events. */
const setupWork = 500
const bytesPerWork = 150
/** The aimed runs come after the others, and are cheaper to set up. */
const aimedSetupWork = 150
/** A run that needs more is cut short. */
const maxRunWork = 150_000
/** No log or decision needs this many events per node for its next decision. */
const stormEventsPerNode = 15_000
/** A run that is cut short with this many messages in flight has sent far more than it has handled. */
const stormMessages = 50_000
/** The events of a storm are slow, since the nodes' states grow with it. This extra work keeps a batch to a few storms. */
const stormWork = 20_000
const eventsPerSlice = 2_000
/** A property that may fail by chance is violated once its failures are less likely than this. */
const significance = 1e-4

/** Runs simulations until one shows a bug, or their work is done. */
export class SimulationBatch {
  readonly #task: SimulationTask
  readonly #promised = new PromisedProgress()
  readonly #probe = new SpecificationProbe()
  readonly #seen = new SeenFaults()
  readonly #examined = new Map<string, SimulationResult['examined'][number]>()
  readonly #evidence = new Map<string, boolean>()
  readonly #commandKinds = new Set<string>()
  readonly #parameters: { [name: string]: number[] } = {}
  /** The violations so far of the properties that may fail by chance. */
  readonly #violations: { readonly name: string; readonly isGuessed: boolean }[] = []
  readonly #aimed: readonly (AimedRuns | PartitionRuns)[]
  /** The kinds of aimed runs that are not over, each with the work that it may take. */
  readonly #stages: { readonly scenarios: Iterator<Scenario, undefined>; readonly work: number }[]
  /** The work at which the first of these stages began. Undefined before that. */
  #workBeforeAimed: number | undefined
  readonly #transactions = new DrawnTransactions()
  #applied = 0
  #drawn = 0
  #runs = 0
  #cutShort = 0
  #undecided = 0
  /** The simulations and the control runs. */
  #judged = 0
  #events = 0
  #work = 0
  #running: Experiment | undefined
  /** A run that has stopped, while its linearizability is decided. A control run does not count as a simulation. */
  #stopped: { readonly experiment: Experiment; readonly isControl: boolean } | undefined
  /** The running experiment at its last decision or fault. */
  #progress = { decisions: 0, events: 0 }
  /** The run that decides the pace. It must not be cut short, since a difficulty may drift for thousands of blocks. */
  #paceRun: Experiment | undefined
  #failure: FailedRun | undefined
  #storm: MessageStorm | undefined
  #refused: RefusedRuns | undefined

  constructor(task: SimulationTask) {
    this.#task = task
    this.#aimed = [
      new AimedRuns(task, (error) => this.#noteRefusal(error)),
      new PartitionRuns(task),
    ]
    this.#stages = this.#aimed.map((runs) => ({
      scenarios: runs.scenarios(task.first),
      work: runs.share * task.work,
    }))
  }

  /** Does a few milliseconds of work. Returns whether the batch is over. */
  advance(): boolean {
    if (this.#stopped) {
      const { experiment, isControl } = this.#stopped
      if (!experiment.decide()) return false
      this.#stopped = undefined
      if (this.#failure) this.#preferIfFailing(experiment, this.#failure)
      else if (isControl) this.#judge(experiment, safetyOf(experiment))
      else this.#end(experiment)
    } else if (this.#running) this.#advanceRun(this.#running)
    else if (this.#failure) return true
    else {
      const control = this.#promised.controls.shift()
      if (control) this.#stop(control, true)
      else if (this.#totalWork >= this.#task.work) return !this.#beginAimed()
      else this.#begin(() => drawScenario(this.#task, this.#task.first + this.#drawn++))
    }
    return false
  }

  result(): SimulationResult {
    return {
      runs: this.#runs,
      cutShort: this.#cutShort,
      undecided: this.#undecided,
      events: this.#events,
      examined: [...this.#examined.values()],
      evidence: [...this.#evidence].map(([name, reached]) => ({ name, reached })),
      faults: this.#seen.kinds,
      commandKinds: [...this.#commandKinds],
      parameters: this.#parameters,
      neededNodes: [...this.#promised.neededNodes],
      behaviours: this.#probe.behaviours(),
      transactions: { applied: this.#applied, outcomes: this.#transactions.outcomes },
      ...(this.#failure && { failure: this.#failure }),
      ...(this.#refused && { refused: this.#refused }),
      ...(this.#storm && { storm: this.#storm }),
    }
  }

  get #totalWork(): number {
    return this.#aimed.reduce(
      (work, { pilots }) => work + pilots.runs * aimedSetupWork + pilots.events,
      this.#work + this.#promised.events,
    )
  }

  /** Returns false if the aimed runs are over. */
  #beginAimed(): boolean {
    const [stage] = this.#stages
    if (!stage) return false
    this.#workBeforeAimed ??= this.#totalWork
    const hasWorkLeft = this.#totalWork - this.#workBeforeAimed < stage.work
    const scenario = hasWorkLeft ? stage.scenarios.next().value : undefined
    if (scenario) this.#begin(() => scenario, aimedSetupWork)
    else {
      this.#stages.shift()
      this.#workBeforeAimed = undefined
    }
    return true
  }

  #begin(scenario: () => Scenario, work = setupWork): void {
    this.#work += work
    this.#progress = { decisions: 0, events: 0 }
    try {
      const plan = planOf(scenario())
      const observers = this.#probe.observersOf(plan)
      this.#running = new Experiment(plan, { collectEvidence: true, observers })
      this.#seen.watch(this.#running)
    } catch (error) {
      // The protocol need not accept every size and network.
      if (!(error instanceof ScenarioError)) throw error
      this.#noteRefusal(error)
    }
  }

  #noteRefusal(error: ScenarioError): void {
    this.#refused = addRefusals(this.#refused, refusedRun(error))
  }

  #advanceRun(experiment: Experiment): void {
    if (!experiment.advance(eventsPerSlice)) {
      this.#noteProgress(experiment)
      if (workOf(experiment) <= maxRunWork || experiment === this.#paceRun) return
    }
    this.#running = undefined
    this.#stop(experiment, false)
  }

  #stop(experiment: Experiment, isControl: boolean): void {
    // Some checkers look only at the final state.
    if (!experiment.isOver) experiment.world.finish()
    this.#stopped = { experiment, isControl }
  }

  #end(experiment: Experiment): void {
    const { world: simulator } = experiment
    const isCutShort = !experiment.isOver || simulator.backlog.storm !== undefined
    this.#runs += 1
    if (isCutShort) this.#cutShort += 1
    this.#events += simulator.trace.length
    this.#work += workOf(experiment)
    this.#seen.add(experiment)
    for (const { name, reached } of experiment.evidence?.report() ?? [])
      this.#evidence.set(name, reached || this.#evidence.get(name) === true)
    for (const kind of experiment.clients.commands?.sentKinds ?? []) this.#commandKinds.add(kind)
    for (const [name, value] of Object.entries(experiment.plan.parameters))
      this.#parameters[name] = [...new Set(this.#parameters[name]).add(value)]
    const report = isCutShort ? safetyOf(experiment) : experiment.report(0)
    this.#applied += report.chain?.state?.appliedTransactions ?? 0
    for (const outcome of experiment.clients.transactions?.drawn.outcomes ?? [])
      this.#transactions.add(outcome)
    for (const { name, kind, held, examined } of report.properties) {
      const known = this.#examined.get(name)
      if (held && examined && (!known || compareExamined(examined, known) > 0))
        this.#examined.set(name, { name, kind, ...examined })
    }
    if (report.properties.some(({ name, undecided }) => name === 'linearizability' && undecided))
      this.#undecided += 1
    this.#judge(experiment, report)
    if (this.#failure) return
    if (isCutShort) this.#noteStorm(this.#stormIn(experiment))
    else if (!mainViolation(report.properties) && !this.#decidePace(experiment, report))
      this.#extendIfStalled(experiment, report)
  }

  /** Begins a longer run, once, if honest miners lose the pace only after the end of this one. Returns whether it did. */
  #decidePace({ pace }: Experiment, { properties }: RunReport): boolean {
    const isChecked = properties.some(({ name }) => name === pace?.property)
    const scenario = isChecked && !this.#paceRun && pace?.decidingScenario
    if (!scenario) return false
    this.#begin(() => scenario)
    this.#paceRun = this.#running
    return true
  }

  /** Looks at every violation, since one that is excused must not hide one that is not. */
  #judge(experiment: Experiment, report: RunReport): void {
    this.#judged += 1
    const bugOf = (kind: PropertyReport['kind']) =>
      report.properties.find(
        (one) => one.kind === kind && one.witness && this.#isBug(one, report, experiment),
      )
    const property = bugOf('safety') ?? bugOf('liveness')
    if (!property) return
    this.#failure = failedRun(experiment, property)
    if (!experiment.isOver) this.#begin(() => scenarioUntilNow(experiment))
  }

  /**
   * A failing run that was cut short is repeated with a scenario that ends there, since shrinking, drawing and
   * replaying all run a scenario to its end. The original stays if the shorter one does not show the violation.
   */
  #preferIfFailing(shorter: Experiment, { property: { name } }: FailedRun): void {
    const property = shorter.properties().find((one) => one.name === name && one.witness)
    if (property) this.#failure = failedRun(shorter, property)
  }

  #noteProgress({ plan, world: simulator, decisions }: Experiment): void {
    if (decisions !== this.#progress.decisions || simulator.nowMicros < faultsEndOf(plan))
      this.#progress = { decisions, events: simulator.trace.length }
  }

  #noteStorm(storm: MessageStorm | undefined): void {
    if (storm) this.#work += stormWork
    if (storm && !doublesEveryMessage(storm.scenario)) this.#storm ??= storm
  }

  #stormIn(experiment: Experiment): MessageStorm | undefined {
    const { plan, world: simulator, isOver } = experiment
    // Where messages take no time, a protocol that never rests has a huge number of events between two requests.
    if (delayPatternOf(plan.synchrony)) return undefined
    const { shape, requests } = plan.protocol
    const events = simulator.trace.length - this.#progress.events
    const backlog = simulator.backlog.storm ?? simulator.backlog.summary()
    // Chaos draws its faults from the length of the run.
    const scenario = isOver || plan.chaos ? plan.scenario : scenarioFor(plan, simulator.nowMicros)
    const mustDecide = shape === 'decision' || (shape === 'log' && requests.write)
    // Such a run would take too long to reach the time bound of liveness.
    const isStalled = mustDecide && events >= stormEventsPerNode * plan.nodes
    if (isOver || backlog.messages >= stormMessages) return { scenario, events, backlog }
    return isStalled && this.#promised.isDue(experiment) ? { scenario, events } : undefined
  }

  #isBug({ name, kind }: PropertyReport, { outside }: RunReport, experiment: Experiment): boolean {
    if (outside) return false
    const bound = experiment.plan.protocol.rateBounds?.find(({ property }) => property === name)
    if (!bound) return kind === 'safety' || this.#promised.isDue(experiment, name)
    const isGuessed = this.#hasGuess(experiment.plan)
    this.#violations.push({ name, isGuessed })
    // Violations that a wrong guess has caused must not make one without guesses significant.
    const counted = this.#violations.filter(
      (one) => one.name === name && (isGuessed || !one.isGuessed),
    )
    return atLeast(counted.length, this.#judged, bound.maxRate) < significance
  }

  #hasGuess({ protocol, scenario }: Plan): boolean {
    const { parameters, withoutGuesses } = this.#task
    const guessed = withoutGuesses ? [] : guessedParameters(protocol, parameters)
    return guessed.some(([name, values]) => values.includes(scenario.parameters?.[name] ?? NaN))
  }

  /** Only a chaos run goes on by itself until a stall is decided. */
  #extendIfStalled(experiment: Experiment, { properties }: RunReport): void {
    const { plan, world: simulator } = experiment
    const isStalled = properties.some(({ kind, undecided }) => kind === 'liveness' && undecided)
    const boundMicros = progressBoundOf(plan)
    const isLongEnough =
      plan.endMicros >= faultsEndOf(plan) + boundMicros + 1_000_000 && !plan.until
    if (!isStalled || plan.chaos || isLongEnough || !this.#promised.isDue(experiment)) return
    const seconds = Math.ceil((simulator.nowMicros + boundMicros) / 1_000_000) + 1
    this.#begin(() => scenarioFor(plan, seconds * 1_000_000))
  }
}

/** The report of a run without its liveness, which only a run that has reached its end can violate. */
function safetyOf(experiment: Experiment): RunReport {
  const report = experiment.report(0)
  return { ...report, properties: report.properties.filter(({ kind }) => kind === 'safety') }
}

function failedRun(experiment: Experiment, property: PropertyReport): FailedRun {
  const { plan, world: simulator } = experiment
  // Shrinking follows a run's main violation, so the scenario must not check another one that comes first.
  const isMain = mainViolation(experiment.properties())?.name === property.name
  return {
    scenario: isMain ? plan.scenario : { ...plan.scenario, properties: [property.name] },
    property,
    workPerEvent: workOf(experiment) / Math.max(1, simulator.trace.length),
  }
}

/** The scenario with another duration, rounded up to a millisecond. */
function scenarioFor({ scenario: { until: _, ...scenario } }: Plan, micros: number): Scenario {
  return { ...scenario, for: formatDuration(Math.ceil(micros / 1000) * 1000) }
}

/** It leaves out the current microsecond, which never ends if a node keeps sending messages to itself at no cost. */
function scenarioUntilNow(experiment: Experiment): Scenario {
  const endMicros = Math.max(1, experiment.world.nowMicros - 1)
  return { ...explicitScenario(experiment), for: formatDuration(endMicros) }
}

function workOf({ world: simulator }: Experiment): number {
  return simulator.trace.length + simulator.transmission.bytes / bytesPerWork
}
