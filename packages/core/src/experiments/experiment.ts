import { ExactlyOnce } from '../checkers/exactly-once.ts'
import type { Checker, Micros, NodeId, Output } from '../model/index.ts'
import type { Fault } from '../simulator/faults/fault.ts'
import { FaultDriver } from '../simulator/faults/fault-driver.ts'
import { LatencyHistogram } from '../simulator/latency-histogram.ts'
import { World } from '../simulator/world.ts'
import { ClientHistoryCheck } from './clients/client-history-check.ts'
import { Clients } from './clients/clients.ts'
import { ScriptedRequests } from './clients/scripted-requests.ts'
import { lateProperty } from './late-property.ts'
import { ChainMetrics, longestChainOf } from './metrics/chain-metrics.ts'
import { latencyMetrics, withWaiting } from './metrics/client-latency.ts'
import { Decisions } from './metrics/decisions.ts'
import { Outages } from './metrics/outages.ts'
import {
  byzantineOf,
  chaosOf,
  faultsEndOf,
  hasFault,
  healingMicrosOf,
  lastDisruptionOf,
  progressBoundOf,
} from './plan/derived-settings.ts'
import type { Plan } from './plan/plan.ts'
import { completePlan, type GivenPlan } from './plan/plan.ts'
import { triggerWatcherOf } from './plan/run-triggers.ts'
import { type ExperimentOptions, worldOptionsOf } from './plan/world-options.ts'
import type { PropertyReport, RunReport } from './report.ts'
import { replayCommand } from './scenario/replay-command.ts'
import { RememberedForms } from './scenario/request-text.ts'
import { brokenAssumptionsOf } from './verdict/broken-assumptions.ts'
import { withLemmas } from './verdict/lemma-checker.ts'
import { obstacleOf } from './verdict/liveness-premise.ts'
import { missedFaults } from './verdict/missed-faults.ts'
import { type Liveness, Progress } from './verdict/progress.ts'
import { propertiesOf } from './verdict/properties.ts'
import { type Ending, endingOf, isAsExpected, reportOf, verdictOf } from './verdict/verdict.ts'

export type { ExperimentOptions }

/** While progress is due and has not been seen, a run is extended by this much at a time. */
const graceMicros = 100_000
const withReplay = lateProperty('replay')

/**
 * One run of a plan: the world, its clients, its faults, its checkers and its figures. It advances
 * in slices, so that a caller can show progress, be interrupted, or draw what goes on.
 */
export class Experiment {
  readonly plan: Plan
  readonly world: World
  readonly clients: Clients
  readonly chain: ChainMetrics | undefined
  /** Commands that were committed and ran, the height of the chain, or the nodes that have decided. */
  decisions = 0
  /** Remembers what clients asked for; undefined if that is not recorded. */
  readonly asked: RememberedForms | undefined
  private readonly checkers: readonly Checker[]
  readonly faults: FaultDriver
  /** Undefined if the scenario scripts no request. */
  readonly requests: ScriptedRequests | undefined
  private readonly progress: Progress
  /** The greatest index that any node has committed. */
  private committedIndex = 0
  /** What the correct nodes have decided, in any of their lives. */
  private readonly decided = new Decisions()
  private nextIntervention = 0
  /** How many of those that have a time are still to come. */
  private interventionsLeft = 0
  /** When the run ends. It must not depend on how a caller slices the run. */
  private limitMicros: Micros
  /** Whether the run has come to its end; not so if it was halted. */
  isOver = false
  /** Why the run was ended before its time, if it was. */
  private halted: string | undefined
  /** How long clients waited for what was answered or given up. */
  private readonly waited = new LatencyHistogram()
  private readonly outages = new Outages(() => this.clients.waits(this.world))
  private clientCheck: ClientHistoryCheck | undefined

  constructor(given: GivenPlan, options: ExperimentOptions = {}) {
    const plan = completePlan(given)
    this.plan = plan
    this.limitMicros = plan.endMicros
    this.chain = plan.protocol.shape === 'chain' ? new ChainMetrics(plan.nodes) : undefined
    this.progress = new Progress(faultsEndOf(plan), lastDisruptionOf(plan), progressBoundOf(plan))
    this.asked = options.recordSendings ? new RememberedForms(plan.protocol.requests) : undefined
    // Bound, here and below: V8 makes an arrow that is assigned to a property among its old objects.
    const onLatency = this.operationEnded.bind(this)
    // `mostOperations` is @deprecated, but still accepted.
    const maxOperations = options.maxOperations ?? options.mostOperations
    this.clients = new Clients(plan, onLatency, this.asked?.forms, maxOperations)
    if (this.clients.proposals) this.clients.proposals.onAnswer = this.stopOnceAllDecided.bind(this)
    this.checkers = withLemmas(
      propertiesOf(plan, () => this.progress.sinceMicros, this.clients.store?.checkers),
      plan,
      () => this.outside().length > 0,
    )
    const triggers = triggerWatcherOf(plan)
    const observers = triggers ? [...this.checkers, triggers] : this.checkers
    if (this.clients.store) this.clients.store.triggers = triggers
    this.world = new World(worldOptionsOf(plan, observers, options), this.clients.all)
    this.world.onOutput = this.output.bind(this)
    this.faults = new FaultDriver(this.world, [...plan.faults, ...chaosOf(plan, this.world)], {
      triggers,
      // Chaos heals triggered faults with all others.
      ...(plan.chaos ? {} : { onTriggered: this.postponeProgress.bind(this) }),
      keepsOldMessages: hasFault(plan, 'redeliver'),
    })
    this.requests =
      plan.requests && new ScriptedRequests(plan, this.world, this.clients, this.faults)
    if (plan.chaos) this.world.at(healingMicrosOf(plan), () => this.faults.healForGood())
    this.demandProgressLater()
    // They come last, so that whatever else begins at their time begins as it would without them.
    for (const fault of plan.timedInterventions) this.interveneAt(fault)
    this.world.start()
  }

  /** How long clients have waited until now, answered or not. */
  get latency(): LatencyHistogram {
    return withWaiting(this.waited, this.clients.waits(this.world)).latency
  }

  private operationEnded(waitedMicros: Micros, isGivenUp = false): void {
    this.waited.record(waitedMicros)
    this.outages.ended(this.world.nowMicros, waitedMicros, isGivenUp)
  }

  /** Once the faults are over, begins to count which clients are served. */
  private demandProgressLater(): void {
    const { progress, world } = this
    const { sinceMicros } = progress
    world.at(sinceMicros, () => {
      if (progress.sinceMicros !== sinceMicros) return
      this.clients.served?.markProgress()
      progress.mark(world.nowMicros)
      this.stopOnceAllDecided()
    })
  }

  private interveneAt(fault: Fault): void {
    this.interventionsLeft++
    this.world.at(fault.atMicros, () => {
      this.interventionsLeft--
      this.intervene(fault)
    })
  }

  /** Adds a fault now. Progress is then demanded only once this one is over too. */
  private intervene(fault: Fault): void {
    this.faults.inject(fault)
    this.postponeProgress(this.world.nowMicros + (fault.forMicros ?? 0))
  }

  private postponeProgress(overMicros: Micros): void {
    if (this.progress.postpone(overMicros)) this.demandProgressLater()
  }

  private output(node: NodeId, output: Output): void {
    this.chain?.output(node, output, this.world.nowMicros)
    if (this.chain) this.decisions = this.chain.height
    else if (output.kind === 'decided') this.noteDecision(node, output.value)
    else if (output.kind === 'committed' && output.index > this.committedIndex) {
      this.committedIndex = output.index
      if (output.applied && output.request) {
        this.decisions++
        this.clients.keyValue?.ran(this.world, output.request)
      }
    }
    if (this.plan.until !== undefined && this.decisions >= this.plan.until)
      this.world.stopped = true
  }

  private noteDecision(node: NodeId, value: Uint8Array): void {
    if (this.plan.byzantine.has(node)) return
    this.decided.add(node, value)
    this.decisions = this.decided.count
    this.stopOnceAllDecided()
  }

  /** Nothing more can happen once every correct node has decided, its client knows, and no fault is to come. */
  private stopOnceAllDecided(): void {
    const { plan, progress, world, clients, decided } = this
    if (plan.protocol.shape !== 'decision' || plan.until !== undefined || plan.steps) return
    if (world.nowMicros < progress.sinceMicros || this.interventionsLeft > 0) return
    if (decided.count < plan.nodes - plan.byzantine.size) return
    if (!clients.proposals?.waitsFor(world.correct())) world.stopped = true
  }

  /**
   * Advances by at most so many events.
   * @returns true once the run is over
   */
  advance(maxEvents: number): boolean {
    const { world } = this
    const target = world.trace.length + maxEvents
    while (!this.isOver && this.halted === undefined && world.trace.length < target) {
      const intervention = this.plan.interventions[this.nextIntervention]
      const left = target - world.trace.length
      const until = intervention ? Math.min(left, intervention.event - world.trace.length) : left
      if (intervention && until <= 0) {
        this.intervene(intervention.fault)
        this.nextIntervention++
        continue
      }
      const ended = world.advance(this.limitMicros, until)
      if (ended === 'stopped') this.end()
      else if (ended === 'time') this.atLimit()
    }
    return this.isOver || this.halted !== undefined
  }

  /**
   * Ends the run as it is, because of a limit of the machine rather than of the scenario.
   * @param limit the limit, as the report will name it
   */
  halt(limit: string): void {
    if (!this.isOver) this.halted ??= limit
  }

  /** Goes on to the end. */
  complete(): this {
    while (!this.advance(Number.POSITIVE_INFINITY));
    return this
  }

  private end(): void {
    if (this.isOver) return
    this.isOver = true
    this.world.finish()
  }

  /** At the end of the run: extends it a little while progress is due and has not been seen. */
  private atLimit(): void {
    const { plan, progress } = this
    const demanded = plan.chaos && progress.marked && this.obstacle() === undefined
    const due = demanded && this.waiting() > 0
    if (due && this.limitMicros < progress.deadlineMicros) this.limitMicros += graceMicros
    else this.end()
  }

  /** How many clients have had no answer since the faults ended; until then, all of them. */
  private waiting(): number {
    if (this.plan.protocol.shape === 'decision') return this.undecided()
    if (!this.progress.marked) return this.plan.clients
    return (
      this.clients.served?.completedSinceMark.filter((completed) => completed === 0).length ?? 0
    )
  }

  /** How many correct nodes are up and have not decided. */
  private undecided(): number {
    let undecided = 0
    for (const id of this.world.correct().keys()) if (!this.decided.has(id)) undecided++
    return undecided
  }

  /** Why no progress can be demanded, if it cannot. */
  private obstacle(): string | undefined {
    return obstacleOf(this.plan, this.world, this.faults)
  }

  /**
   * Works for some milliseconds on the one question that takes long to decide: whether what the
   * clients were told until now is linearizable. `report` does whatever is left of it.
   * @returns true once all is decided
   */
  decide(): boolean {
    return this.checkOfClients()?.advance() ?? true
  }

  /** How far `decide` is, in words. */
  get deciding(): string {
    return this.checkOfClients()?.progress ?? ''
  }

  /** Leaves open what is not decided yet, so that a report comes at once. */
  leaveUndecided(): void {
    this.checkOfClients()?.abandon()
  }

  /**
   * The check of what the clients were told until now. It stays the same one until they are told
   * more.
   */
  private checkOfClients(): ClientHistoryCheck | undefined {
    const { keyValue, listed } = this.clients
    const clients = keyValue ?? (this.plan.workload === 'key-value' ? listed : undefined)
    if (!clients) return undefined
    if (this.clientCheck?.revision !== clients.history.revision) {
      const log = this.checkers.find((checker) => checker instanceof ExactlyOnce)
      this.clientCheck = new ClientHistoryCheck(clients, log)
    }
    return this.clientCheck
  }

  /** What is known now. Until `advance` has returned true, the verdict is at best inconclusive. */
  report(wallSeconds: number): RunReport {
    const { plan, world, clients } = this
    const { latency, stillWaiting } = withWaiting(this.waited, clients.waits(world))
    const outageMicros = this.outages.maxMicros(world.nowMicros)
    const properties = this.properties()
    const outside = this.outside()
    const missed = missedFaults(plan, this.faults)
    const verdict = verdictOf(properties, outside, plan.protocol, this.ending())
    const { expect } = plan.scenario
    const events = world.trace.length
    const report: Omit<RunReport, 'replay'> = {
      schema: 'quorate.run/1',
      protocol: plan.scenario.protocol,
      nodes: plan.nodes,
      seed: plan.seed,
      scenario: plan.scenario,
      ...(plan.byzantine.size > 0 ? { byzantine: byzantineOf(plan) } : {}),
      virtualSeconds: world.nowMicros / 1_000_000,
      ...verdict,
      ...(outside.length > 0 ? { outside } : {}),
      ...(missed.length > 0 ? { missed } : {}),
      ...(this.requests ? { requests: this.requests.report() } : {}),
      ...(expect ? { asExpected: isAsExpected(expect, verdict.verdict, properties) } : {}),
      properties,
      metrics: {
        decisions: this.decisions,
        messages: world.transmission.messages,
        messagesPerDecision:
          this.decisions === 0 ? null : world.transmission.messages / this.decisions,
        bytes: world.transmission.bytes,
        latencyMs: latencyMetrics(latency),
        givenUp: clients.served?.givenUp ?? 0,
        stillWaiting,
        longestOutageMs: latency.count === 0 ? null : outageMicros / 1000,
        faults: this.faults.injected.length,
        events,
        wallSeconds,
        eventsPerSecond: wallSeconds > 0 ? Math.round(events / wallSeconds) : 0,
      },
      ...(plan.protocol.shape === 'decision' ? { decided: this.decided.report() } : {}),
      ...(this.chain ? { chain: this.chain.report(longestChainOf(world, plan.protocol)) } : {}),
      traceHash: world.trace.hash,
    }
    // Made when it is read: it takes longer than a short run, and sweeps have no use for most.
    return withReplay(report, () => replayCommand(plan.scenario))
  }

  private ending(): Ending {
    const { plan, decisions, halted, isOver } = this
    return endingOf({
      nowMicros: this.world.nowMicros,
      isOver,
      halted,
      maxOperations: this.clients.served?.reachedLimit,
      missed:
        plan.until !== undefined && decisions < plan.until
          ? `${decisions} of ${plan.until} ${this.chain ? 'blocks' : 'decisions'}`
          : undefined,
    })
  }

  /** What has happened in the run so far that the protocol assumes never happens. */
  private outside(): string[] {
    return brokenAssumptionsOf(this.plan, this.faults.injected)
  }

  /**
   * What is known now of each property.
   * @param withLinearizability false leaves out the one that takes long to decide
   */
  properties(withLinearizability = true): PropertyReport[] {
    const { world } = this
    const obstacle = this.isOver ? this.obstacle() : undefined
    const reports = this.checkers.map((checker) => reportOf(checker, obstacle))
    const assertion = world.violation
    if (assertion && !reports.some((report) => report.name === assertion.property)) {
      const { property, ...witness } = assertion
      reports.push({ name: property, kind: 'safety', held: false, witness })
    }
    if (withLinearizability) while (!this.decide());
    const linearizability = withLinearizability && this.clientCheck?.report
    if (linearizability) reports.push(linearizability)
    if (this.clients.served || this.clients.proposals) reports.push(this.progressReport())
    return reports
  }

  private progressReport(): PropertyReport {
    const { plan, world } = this
    const reached = plan.until !== undefined && this.decisions >= plan.until
    const obstacle = world.violation ? 'the run ended with a violation' : this.obstacle()
    const waiting = reached ? 0 : this.waiting()
    const who: Liveness =
      plan.protocol.shape === 'decision'
        ? {
            property: 'termination',
            all: world.correct().size,
            some: 'correct nodes',
            lack: 'had not decided',
          }
        : { property: 'progress', all: plan.clients, some: 'clients', lack: 'had no answer' }
    return this.progress.report(waiting, who, world.nowMicros, obstacle)
  }
}
