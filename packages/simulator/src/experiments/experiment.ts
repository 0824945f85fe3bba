import { maxOf } from '@quorate/primitives/long-lists'
import { refuseRemovedMembers } from '@quorate/primitives/removed-members'
import type { Chains } from '@quorate/properties/chain/finalised-blocks'
import { ExactlyOnce } from '@quorate/properties/exactly-once'
import { unexercisedIn } from '@quorate/properties/specification/declared-checks'
import type { Checker, Micros, NodeId, Output, Violation } from '@quorate/protocol-api'
import { isStateProperty } from '@quorate/protocol-api/contract/chain-state'
import type { Fault } from '../simulation/faults/fault.ts'
import { FaultDriver } from '../simulation/faults/fault-driver.ts'
import { LatencyHistogram } from '../simulation/latency-histogram.ts'
import { stormDescription } from '../simulation/network/backlog.ts'
import { Simulator } from '../simulation/simulator.ts'
import { ClientHistoryCheck } from './clients/client-history-check.ts'
import { Clients } from './clients/clients.ts'
import { ScriptedRequests } from './clients/scripted-requests.ts'
import { type Submissions, submissionsOf } from './clients/submissions.ts'
import { lateProperty } from './late-property.ts'
import { ChainMetrics, longestChainOf } from './metrics/chain-metrics.ts'
import { chainPaceOf } from './metrics/chain-pace.ts'
import { chainStateReportOf } from './metrics/chain-state-report.ts'
import { latencyMetrics, withWaiting } from './metrics/client-latency.ts'
import { Decisions } from './metrics/decisions.ts'
import { deliveredRateOf } from './metrics/delivered-rate.ts'
import { Outages } from './metrics/outages.ts'
import { regionNames, reportsPlacement } from './placement.ts'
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
import { triggerWatcherOf } from './plan/run-triggers.ts'
import { type ExperimentOptions, simulatorOptionsOf } from './plan/simulator-options.ts'
import type { PropertyReport, RunReport } from './report.ts'
import { replayCommand } from './scenario/replay-command.ts'
import { RememberedForms } from './scenario/request-text.ts'
import { brokenAssumptionsOf } from './verdict/broken-assumptions.ts'
import { type GoalWatcher, goalWatchersOf } from './verdict/goal-watcher.ts'
import { withLemmas } from './verdict/lemma-checker.ts'
import { obstacleOf } from './verdict/liveness-premise.ts'
import { type MissedFault, missedFaultsOf } from './verdict/missed-faults.ts'
import { nodeStartOf } from './verdict/node-start.ts'
import { type PaceChecker, paceCheckerOf } from './verdict/pace.ts'
import { Progress } from './verdict/progress.ts'
import { chainsOf, isSelected, propertiesOf, standardPropertiesIn } from './verdict/properties.ts'
import { RunEvidence } from './verdict/run-evidence.ts'
import { StallDetector } from './verdict/stalls.ts'
import {
  assertionReportOf,
  type Ending,
  endingOf,
  isAsExpected,
  mainViolation,
  merged,
  outcomeOf,
  reportOf,
  verdictOf,
} from './verdict/verdict.ts'

export type { ExperimentOptions }

/** Why liveness cannot be demanded of such a run. */
const endedByViolation = 'the run ended with a violation'
const endedByStorm = 'the run ended in a message storm'
const goalSliceMicros = 100_000
const withReplay = lateProperty('replay')

/**
 * One simulated run of a plan, with its clients, faults, checkers and metrics. To run it in one go, call `complete` and
 * then `report`. To show progress, allow interruption or draw the run, call `advance` repeatedly instead.
 */
export class Experiment {
  readonly plan: Plan
  /** The simulator of this run, which is unrelated to a `CheckWorld`. `world.alive()` returns the running nodes. */
  readonly world: Simulator
  /** @internal */
  readonly clients: Clients
  /** @internal */
  readonly chain: ChainMetrics | undefined
  /**
   * How much has been decided. For a log, this is the number of commands that were committed and applied. For a chain,
   * it is the height. For a single decision, it is the number of nodes that have decided.
   */
  decisions = 0
  /** @internal The text of each client command; undefined unless `recordSendings` is on. */
  readonly asked: RememberedForms | undefined
  /** @internal Undefined unless `collectEvidence` is on. */
  readonly evidence: RunEvidence | undefined
  /** @internal Undefined unless `defineChain` made the protocol, and its blocks are mined. */
  readonly pace: PaceChecker | undefined
  private readonly checkers: readonly Checker[]
  /** @internal */
  readonly faults: FaultDriver
  /** @internal Undefined if the scenario scripts no request. */
  readonly requests: ScriptedRequests | undefined
  /** @internal Undefined if the scenario scripts no transaction. */
  readonly submissions: Submissions | undefined
  private readonly progress: Progress
  private readonly stalls: StallDetector
  private readonly goals: readonly GoalWatcher[]
  /** The standard liveness properties when the clients stopped. After that, nobody can expect them to progress. */
  private livenessBeforeGoals: ReturnType<StallDetector['liveness']> | undefined
  private readonly chains: Chains | undefined
  /** The greatest index that any node has committed. */
  private committedIndex = 0
  /** @internal The decisions of the correct nodes, in any incarnation. */
  readonly decided = new Decisions()
  private nextIntervention = 0
  /** The number of timed interventions that are still to come. */
  private interventionsLeft = 0
  /** When the run ends. It must not depend on how a caller slices the run. */
  private limitMicros: Micros
  /** Whether the run has reached its end. False if it was halted. */
  isOver = false
  /** Why the run was halted, if it was. */
  private halted: string | undefined
  /** The violation that ended the run, if one did. */
  private stoppedBy: Violation | undefined
  /** The latencies of the operations that completed or were given up. */
  private readonly waited = new LatencyHistogram()
  private readonly outages = new Outages(() => this.clients.waits(this.world))
  private readonly startNote: string | undefined
  private clientCheck: ClientHistoryCheck | undefined

  constructor(plan: Plan, options: ExperimentOptions = {}) {
    refuseRemovedMembers('experimentOptions', options)
    this.plan = plan
    this.limitMicros = plan.endMicros
    this.chains = chainsOf(plan)
    this.chain = this.chains && new ChainMetrics(plan.nodes)
    this.progress = new Progress(faultsEndOf(plan), lastDisruptionOf(plan), progressBoundOf(plan))
    this.asked = options.recordSendings ? new RememberedForms(plan.protocol.requests) : undefined
    // `bind`, here and below: V8 allocates an arrow that is assigned to a property in the old generation.
    const onLatency = this.operationEnded.bind(this)
    this.clients = new Clients(plan, onLatency, this.asked?.forms, options.maxOperations)
    if (this.clients.proposals) this.clients.proposals.onAnswer = this.stopOnceAllDecided.bind(this)
    if (this.clients.keyValue) this.clients.keyValue.mustRetry = this.hasServedSince.bind(this)
    if (this.clients.commands && plan.protocol.shape === 'none')
      this.clients.commands.onResult = this.countResult.bind(this)
    const all = propertiesOf(plan, () => this.progress.sinceMicros, this.clients, this.chains)
    this.pace = this.chains && paceCheckerOf(plan, this.paceSources(this.chains))
    if (this.pace) all.push(this.pace)
    this.checkers = withLemmas(
      all.filter(({ property }) => isSelected(plan, property)),
      plan,
      () => this.outside().length > 0,
    )
    const triggers = triggerWatcherOf(plan)
    this.evidence = options.collectEvidence ? new RunEvidence(plan) : undefined
    const conditions = [...(this.evidence?.conditions ?? []), ...(options.observers ?? [])]
    this.goals = goalWatchersOf(plan, this.progress, () => this.world)
    const ofGoals = this.goals.flatMap((goal) => goal.observers)
    const observers = [...this.checkers, ...conditions, ...ofGoals, ...(triggers ? [triggers] : [])]
    if (this.chains) observers.unshift(this.chains)
    this.submissions = this.chains && submissionsOf(plan, this.chains)
    if (this.submissions) observers.push(this.submissions)
    if (this.clients.store) this.clients.store.triggers = triggers
    this.world = new Simulator(simulatorOptionsOf(plan, observers, options), this.clients.all)
    this.stalls = new StallDetector(
      plan,
      this.world,
      this.clients,
      this.chains,
      this.decided,
      this.progress,
    )
    this.world.onOutput = this.output.bind(this)
    this.world.transmission.conflicts = this.evidence?.conflicts
    this.world.transmission.seen = this.evidence?.channelFaults
    const { isAfterFaults, note } = nodeStartOf(plan)
    this.startNote = note
    this.faults = new FaultDriver(this.world, [...plan.faults, ...chaosOf(plan, this.world)], {
      triggers,
      // Chaos heals triggered faults with all others.
      ...(plan.chaos ? {} : { onTriggered: this.postponeProgress.bind(this) }),
      keepsOldMessages: hasFault(plan, 'redeliver'),
      precedesStart: isAfterFaults,
    })
    this.requests =
      plan.requests &&
      new ScriptedRequests(plan, this.world, this.clients, this.faults, this.submissions)
    if (plan.chaos) this.world.at(healingMicrosOf(plan), () => this.faults.healForGood())
    this.scheduleProgressCheck()
    // Scheduled last, so that other events at the same time run as they would without them.
    for (const fault of plan.timedInterventions) this.interveneAt(fault)
    this.world.start()
  }

  /** @internal Like `decisions`, except that a value counts once, however many nodes decide it. Reports have this number. */
  get clusterDecisions(): number {
    return this.decided.valueCount || this.decisions
  }

  /** @internal The scenario's faults that have had no effect so far. */
  get missedFaults(): MissedFault[] {
    return missedFaultsOf(this.plan, this.faults, this.world.nowMicros)
  }

  /** The latencies of all client operations so far, including those that are still waiting. */
  get latency(): LatencyHistogram {
    return withWaiting(this.waited, this.clients.waits(this.world)).latency
  }

  private paceSources(chains: Chains) {
    return {
      chains,
      minedMicros: (block: string) => this.chain?.minedMicros(block),
      hasHadFault: () => this.faults.injected.length > 0,
    }
  }

  private operationEnded(waitedMicros: Micros, isGivenUp = false): void {
    this.waited.record(waitedMicros)
    this.outages.ended(this.world.nowMicros, waitedMicros, isGivenUp)
  }

  /** Once the faults are over, starts to track which clients make progress. */
  private scheduleProgressCheck(): void {
    const { progress, world: simulator } = this
    const { sinceMicros } = progress
    simulator.at(sinceMicros, () => {
      if (progress.sinceMicros !== sinceMicros) return
      this.stalls.demandProgress()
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

  /** Injects a fault now, and postpones the progress check until it is over. */
  private intervene(fault: Fault): void {
    this.faults.inject(fault)
    this.postponeProgress(this.world.nowMicros + (fault.forMicros ?? 0))
  }

  private postponeProgress(overMicros: Micros): void {
    if (this.progress.postpone(overMicros)) this.scheduleProgressCheck()
  }

  private output(node: NodeId, output: Output): void {
    this.evidence?.output(node, output, this.world)
    this.chain?.output(node, output, this.world.nowMicros)
    this.stalls.output(node, output)
    if (this.chain) this.decisions = this.chain.height
    else if (output.kind === 'decided') this.recordDecision(node, output.value)
    else if (output.kind === 'committed' && output.index > this.committedIndex) {
      this.committedIndex = output.index
      if (output.applied && output.request) {
        this.decisions++
        this.clients.keyValue?.ran(this.world, output.request)
      }
    }
    if (this.isComplete) this.world.stopped = true
  }

  /** A protocol without outputs has nothing else to count. */
  private countResult(): void {
    this.decisions++
    if (this.isComplete) this.world.stopped = true
  }

  private recordDecision(node: NodeId, value: Uint8Array): void {
    if (this.plan.byzantine.has(node)) return
    this.decided.add(node, value)
    this.decisions = this.decided.count
    this.stopOnceAllDecided()
  }

  /** A run for a single decision has no reason to go on after it, unless the scenario sets its length in another way. */
  private get endsWithDecision(): boolean {
    const { protocol, until, steps } = this.plan
    return protocol.shape === 'decision' && until === undefined && !steps
  }

  /** @internal Whether the run ended early only because all had decided. It would have waited for a later intervention. */
  get isResumable(): boolean {
    const isEarly = this.isOver && this.world.nowMicros < this.plan.endMicros
    return isEarly && this.endsWithDecision && !this.stoppedBy
  }

  /** Stops the run once every correct node has decided, its client has the reply, and no fault is pending. */
  private stopOnceAllDecided(): void {
    const { plan, progress, world: simulator, clients, decided } = this
    if (!this.endsWithDecision) return
    if (simulator.nowMicros < progress.sinceMicros || this.interventionsLeft > 0) return
    if (decided.count < plan.nodes - plan.byzantine.size) return
    if (!clients.proposals?.waitsFor(simulator.correct())) simulator.stopped = true
  }

  /**
   * Runs at most `maxEvents` events.
   * @returns true once the run is over
   */
  advance(maxEvents: number): boolean {
    const { world: simulator } = this
    const target = simulator.trace.length + maxEvents
    while (!this.isOver && this.halted === undefined && simulator.trace.length < target) {
      const intervention = this.plan.interventions[this.nextIntervention]
      const left = target - simulator.trace.length
      const until = intervention
        ? Math.min(left, intervention.event - simulator.trace.length)
        : left
      if (intervention && until <= 0) {
        this.intervene(intervention.fault)
        this.nextIntervention++
        continue
      }
      const ended = simulator.advance(this.limitMicros, until)
      if (ended === 'stopped') this.endUnlessGoalsAreOpen()
      else if (ended === 'time') this.atLimit()
    }
    return this.isOver || this.halted !== undefined
  }

  /**
   * Ends the run early because of a resource limit, such as memory.
   * @param limit the name of the limit in the report
   */
  halt(limit: string): void {
    if (!this.isOver) this.halted ??= limit
  }

  /**
   * @internal Resumes a chain's run that a violation has ended, to show how the nodes recover. Take the report first.
   * @returns false if the run cannot go on
   */
  playOn(): boolean {
    const { world: simulator } = this
    if (!this.chains || !this.stoppedBy || simulator.outlastsViolations) return false
    if (simulator.observers.hasNodeFailed || simulator.backlog.storm || this.isComplete)
      return false
    if (simulator.nowMicros >= this.limitMicros) return false
    simulator.outlastsViolations = true
    simulator.stopped = false
    this.isOver = false
    return true
  }

  /** Runs to the end. */
  complete(): this {
    while (!this.advance(Number.POSITIVE_INFINITY));
    return this
  }

  private end(): void {
    if (this.isOver) return
    this.isOver = true
    this.stoppedBy = this.world.violation
    this.world.finish()
  }

  /** At the time limit, extends the run a little if it is still waiting for progress. */
  private atLimit(): void {
    const isDemanded = this.plan.chaos && !this.livenessBeforeGoals && this.obstacle() === undefined
    const micros = isDemanded ? this.stalls.extensionMicros(this.limitMicros, this.isComplete) : 0
    if (micros > 0) this.limitMicros += micros
    else this.endUnlessGoalsAreOpen()
  }

  /** While a goal is open, the run goes on in short slices, and its clients start nothing new. */
  private endUnlessGoalsAreOpen(): void {
    const { world: simulator, goals } = this
    const isDemanded = goals.length > 0 && !simulator.violation && this.obstacle() === undefined
    const micros = isDemanded
      ? maxOf(
          goals.map((goal) => goal.remainingMicros()),
          0,
        )
      : 0
    if (micros === 0) return this.end()
    this.livenessBeforeGoals ??= this.stalls.liveness(this.isComplete, true)
    this.clients.stop()
    simulator.stopped = false
    this.limitMicros = simulator.nowMicros + Math.min(micros, goalSliceMicros)
  }

  /** Whether the run has reached the scenario's `until`. */
  private get isComplete(): boolean {
    return this.plan.until !== undefined && this.decisions >= this.plan.until
  }

  /** Whether the faults were over by this time, and the cluster had answered again. It owes an answer to a later retry. */
  private hasServedSince(micros: Micros): boolean {
    const firstMicros = this.clients.progressing?.unanswered.firstEndMicros ?? micros
    return this.progress.marked && firstMicros < micros && this.obstacle() === undefined
  }

  /** Why progress cannot be required; undefined if it can. */
  private obstacle(): string | undefined {
    if (this.world.backlog.storm) return endedByStorm
    return obstacleOf(this.plan, this.world, this.faults)
  }

  /**
   * Checks the client history so far for linearizability, but works for only a few milliseconds per call. This is the
   * only slow check of a run. `report` finishes any work that is left.
   * @returns true once the check is decided
   */
  decide(): boolean {
    return this.historyCheck()?.advance() ?? true
  }

  /** A description of the progress of `decide`. */
  get deciding(): string {
    return this.historyCheck()?.progress ?? ''
  }

  /** Abandons the linearizability check, so that `report` returns at once. */
  leaveUndecided(): void {
    this.historyCheck()?.abandon()
  }

  /** The check of the client history so far. It is reused until the history grows. */
  private historyCheck(): ClientHistoryCheck | undefined {
    const { keyValue, listed, commands } = this.clients
    const clients =
      keyValue ?? commands ?? (this.plan.workload === 'key-value' ? listed : undefined)
    const isChecked = standardPropertiesIn(this.plan).some(({ name }) => name === 'linearizability')
    if (!clients || !isChecked || !isSelected(this.plan, 'linearizability')) return undefined
    if (this.clientCheck?.revision !== clients.history.revision) {
      const log = this.checkers.find((checker) => checker instanceof ExactlyOnce)
      this.clientCheck = new ClientHistoryCheck(clients, log)
    }
    return this.clientCheck
  }

  /**
   * The report on the run so far. Until `advance` has returned true, the verdict is at best inconclusive.
   * @param wallSeconds the wall-clock time that the run took, for the metrics
   */
  report(wallSeconds: number): RunReport {
    const { plan, world: simulator, clients, clusterDecisions: decisions } = this
    const { latency, stillWaiting } = withWaiting(this.waited, clients.waits(simulator))
    const outageMicros = this.outages.longestOutageMicros(simulator.nowMicros)
    const properties = this.properties()
    const isAboutState = isStateProperty(plan.protocol, mainViolation(properties)?.name)
    const outside = isAboutState ? [] : this.outside()
    const missed = this.missedFaults.map(({ line }) => line)
    const verdict = verdictOf(properties, outside, plan, this.ending())
    const chain = this.chainReport()
    const { expect } = plan.scenario
    const events = simulator.trace.length
    const asExpected = !!expect && isAsExpected(expect, verdict.verdict, properties)
    // A shrunk run that shows its violation needs no advice.
    const note = asExpected && verdict.verdict === 'violated' ? undefined : this.startNote
    const report: Omit<RunReport, 'replay'> = {
      schema: 'quorate.run/2',
      protocol: plan.scenario.protocol,
      nodes: plan.nodes,
      ...(reportsPlacement(plan) && {
        placement: regionNames(plan, (node) => simulator.network.regionOf(node)),
      }),
      seed: plan.seed,
      scenario: plan.scenario,
      ...(plan.byzantine.size > 0 ? { byzantine: byzantineOf(plan) } : {}),
      virtualSeconds: simulator.nowMicros / 1_000_000,
      ...verdict,
      ...(outside.length > 0 ? { outside } : {}),
      ...(missed.length > 0 ? { missed } : {}),
      ...(note && { note }),
      ...this.unexercised(properties, chain),
      ...(this.requests ? { requests: this.requests.report() } : {}),
      ...(expect && { asExpected }),
      properties: properties.map((one) => ({ ...one, status: outcomeOf(one).status })),
      metrics: {
        decisions,
        messages: simulator.transmission.messages,
        messagesPerDecision: decisions === 0 ? null : simulator.transmission.messages / decisions,
        bytes: simulator.transmission.bytes,
        latencyMs: latencyMetrics(latency),
        givenUp: (clients.served ?? clients.commands)?.givenUp ?? 0,
        stillWaiting,
        longestOutageMs: latency.count === 0 ? null : outageMicros / 1000,
        faults: this.faults.injected.length,
        events,
        wallSeconds,
        eventsPerSecond: wallSeconds > 0 ? Math.round(events / wallSeconds) : 0,
      },
      ...deliveredRateOf(plan, clients.keyValue, simulator, this.faults.injected.length),
      ...(plan.protocol.shape === 'decision' ? { decided: this.decided.report() } : {}),
      ...(chain && { chain }),
      traceHash: simulator.trace.hash,
    }
    // Computed lazily: it takes longer than a short run, and sweeps rarely need it.
    return withReplay(report, () => replayCommand(plan.scenario))
  }

  private chainReport(): RunReport['chain'] {
    const { chain, plan, world: simulator } = this
    if (!chain) return undefined
    const report = chain.report(longestChainOf(simulator, this.chains), simulator)
    const pace = chainPaceOf(plan, simulator, chain.height, this.pace)
    return { ...report, ...pace, ...chainStateReportOf(simulator, this.clients) }
  }

  private unexercised(
    properties: readonly PropertyReport[],
    chain: RunReport['chain'],
  ): Pick<RunReport, 'unexercised'> {
    const { plan, clients } = this
    if (properties.some(({ witness }) => witness)) return {}
    const found = unexercisedIn(plan.protocol, properties, [...(clients.commands?.sentKinds ?? [])])
    const unexercised = found.map(({ what }) => what)
    if (chain?.state?.appliedTransactions === 0) unexercised.unshift('the rule apply')
    return unexercised.length > 0 ? { unexercised } : {}
  }

  private ending(): Ending {
    const { plan, decisions, halted, isOver } = this
    const reached = `${decisions} of ${plan.until} ${this.chain ? 'blocks' : 'decisions'}`
    const { storm } = this.world.backlog
    return endingOf({
      nowMicros: this.world.nowMicros,
      isOver: isOver && !storm,
      halted: storm ? stormDescription(storm) : halted,
      maxOperations: this.clients.served?.reachedLimit,
      missed: decisions < (plan.until ?? 0) ? reached : undefined,
    })
  }

  /** The protocol's assumptions that the run has broken so far. */
  private outside(): string[] {
    return brokenAssumptionsOf(this.plan, this.faults.injected)
  }

  /**
   * The current state of each property.
   * @param withLinearizability pass false to skip the slow linearizability check
   */
  properties(withLinearizability = true): PropertyReport[] {
    const { world: simulator, plan } = this
    const obstacle = this.isOver ? this.obstacle() : undefined
    const reports = this.checkers.map((checker): PropertyReport => {
      const wasCutShort = this.stoppedBy && this.stoppedBy !== checker.violation
      const report = reportOf(checker, obstacle ?? (wasCutShort ? endedByViolation : undefined))
      const examined = checker.examined ?? simulator.observers.seenBy(checker, plan.nodes)
      return { ...report, examined }
    })
    const assertion = simulator.violation
    if (assertion && !reports.some((report) => report.name === assertion.property))
      reports.push(assertionReportOf(assertion, isSelected(this.plan, assertion.property)))
    if (withLinearizability) while (!this.decide());
    const linearizability = withLinearizability && this.clientCheck?.report
    if (linearizability) reports.push(linearizability)
    const whyNot = this.stoppedBy ? endedByViolation : this.obstacle()
    const standard =
      this.livenessBeforeGoals ?? this.stalls.liveness(this.isComplete, whyNot === undefined)
    for (const [name, liveness] of standard)
      if (isSelected(plan, name)) reports.push(this.progress.report(name, liveness, whyNot))
    for (const goal of this.goals)
      reports.push(this.progress.report(goal.property, goal.liveness(), whyNot))
    return merged(reports)
  }
}
