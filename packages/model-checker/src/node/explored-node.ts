import type { Micros, NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import { thrownText } from '@quorate/protocol-api/contract/protocol-error'
import {
  checkNoFieldForgotten,
  ForgottenPart,
} from '@quorate/protocol-api/contract/schema/forgotten'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import type { StateMachine } from '@quorate/protocol-api/contract/state-machine'
import { DeterminismCheck } from './determinism-check.ts'
import { DrawSearch } from './draw-search.ts'
import { Draws, maxSampledDraws } from './draws.ts'
import { ExploredApplication } from './explored-application.ts'
import { argumentOf, kindOf, type LocalEvent, localEvent, restart } from './local-event.ts'
import {
  equalButForDelays,
  inOrderOfLeaving,
  type LocalState,
  localIdentity,
  none,
  unarmed,
} from './local-state.ts'
import { ModelCheckerHost } from './model-checker-host.ts'
import { asFields, type LocalParts, NodeStates } from './node-states.ts'
import { PairMap } from './pair-map.ts'
import { reverseContainers } from './reversed-containers.ts'
import type { SharedWorld } from './shared-world.ts'
import {
  compact,
  decidedValuesOf,
  decides,
  outcomeOf,
  type StepOutcome,
  type StepWay,
  sameDelays,
  sameEffect,
  sameEmissions,
} from './step-outcome.ts'
import { UnsoundProtocol } from './unsound-protocol.ts'

export interface ExploredNodeOptions<N extends AnyNode> {
  readonly nodeClass: AnyNodeClass<N>
  readonly parameters: { readonly [name: string]: number }
  readonly application: () => StateMachine
  /** Whether the protocol may undo commands. */
  readonly undoable: boolean
  readonly draws: readonly number[]
  readonly reversed: boolean
  /** In a world with twins: the slots to which a message for this node is addressed. */
  readonly slotsFor?: (to: NodeId) => readonly number[]
}

/**
 * One node as a memoized transition function. Each of its local states is interned. A step depends only on
 * the local state and the event, so it is run once and cached. This saves most of the work, because most
 * interleavings differ only in what other nodes do, and repeat the same few steps.
 */
export class ExploredNode<N extends AnyNode> {
  readonly self: NodeId
  /** Called for every step that is taken for the first time. */
  onNewStep:
    | ((local: number, event: LocalEvent, outcomes: readonly StepOutcome[]) => void)
    | undefined = undefined
  /** The number of times that the protocol's code was run. */
  runs = 0
  readonly #options: ExploredNodeOptions<N>
  readonly #world: SharedWorld
  readonly #draws: Draws
  readonly #host: ModelCheckerHost
  readonly #readOnly: ModelCheckerHost
  readonly #application: ExploredApplication
  readonly #states: NodeStates<N>
  /** By local state and event: the cached outcomes of the step. */
  readonly #outcomes = new PairMap<readonly StepOutcome[]>()
  readonly #again = new DeterminismCheck()
  /** The state of a node that is down and has an empty disk. */
  readonly #unused: LocalState
  /** The instance that takes the steps. */
  readonly #running: N
  /** The instance that applies records to compute the durable state. */
  readonly #folding: N

  constructor(self: NodeId, world: SharedWorld, options: ExploredNodeOptions<N>) {
    this.self = self
    this.#options = options
    this.#world = world
    this.#draws = new Draws(options.draws, world.isTrusted ? maxSampledDraws : undefined)
    this.#application = new ExploredApplication(options.application, options.undoable)
    this.#host = new ModelCheckerHost(self, world, this.#application, this.#draws)
    this.#readOnly = ModelCheckerHost.readOnly(self, world, this.#draws)
    this.#states = new NodeStates(
      options.nodeClass,
      () => this.#make(this.#readOnly),
      world.isTrusted,
    )
    this.#running = this.#make(this.#host)
    this.#folding = this.#make(this.#readOnly)
    this.#unused = {
      fields: none,
      disk: this.#states.internFields(this.#folding),
      application: this.#states.internApplication(this.#application.save()),
      clockMicros: 0,
      deadlines: world.timers.map(() => unarmed),
      mining: none,
      persisted: 0,
      unsynced: [],
      outbox: [],
    }
  }

  /** The class that it runs: the protocol's, or an attack's. */
  get nodeClass(): AnyNodeClass<N> {
    return this.#options.nodeClass
  }

  /** The number of local states seen. */
  get states(): number {
    return this.#states.count
  }

  /** Starts the node for the first time. Any natural number chooses among the outcomes of its random draws. */
  start(choice = 0): StepOutcome {
    const outcomes = this.starts()
    return outcomes[choice % outcomes.length] as StepOutcome
  }

  /** @internal The first step of the node, with each outcome of its random draws. */
  starts(): readonly StepOutcome[] {
    return this.step(this.#states.intern(this.#unused), localEvent(restart, 0))
  }

  /** The id of the protocol's fields in a local state; `none` while the node is down. */
  fieldsOf(local: number): number {
    return this.#states.fieldsOf(local)
  }

  /** The protocol's fields in a local state, as a read-only node; undefined while the node is down. */
  node(local: number): N | undefined {
    return this.#states.node(local)
  }

  /** Like `node`, for a property: its host shows the clock of that state. */
  inspected(local: number): N | undefined {
    const node = this.node(local)
    const { clockMicros } = this.stateOf(local)
    if (!node || clockMicros === 0) return node
    const host = ModelCheckerHost.readOnly(this.self, this.#world, this.#draws, clockMicros)
    return Object.assign(Object.create(Object.getPrototypeOf(node)), node, { host })
  }

  /** Equal for states that look the same to the properties: their fields decide, until a property has read a clock. */
  appearanceOf(local: number): number {
    return this.#world.isClockInspected && this.isUp(local)
      ? none - 1 - local
      : this.fieldsOf(local)
  }

  /** The fields with this id, as a read-only node. */
  fieldsAt(fields: number): N {
    return this.#states.fields(fields)
  }

  /** Everything that determines the node's behaviour. */
  stateOf(local: number): LocalState {
    return this.#states.at(local)
  }

  /** The same state with its clock advanced to this time. Clocks never go back. */
  advancedTo(local: number, clockMicros: Micros): number {
    const state = this.#states.at(local)
    return clockMicros > state.clockMicros ? this.#states.intern({ ...state, clockMicros }) : local
  }

  isUp(local: number): boolean {
    return this.#states.fieldsOf(local) !== none
  }

  /** The node's internal events in this state (those without a message or a client), ignoring the bounds. */
  ownEvents(local: number): readonly LocalEvent[] {
    return this.#states.ownEvents(local)
  }

  /** The parts of a local state. */
  parts(local: number): LocalParts<N> {
    return this.#states.parts(local)
  }

  /** All outcomes of an event in this state. The caller ensures that the event is enabled. */
  step(local: number, event: LocalEvent): readonly StepOutcome[] {
    return this.known(local, event) ?? this.#learn(local, event)
  }

  #learn(local: number, event: LocalEvent): readonly StepOutcome[] {
    const ways = this.#ways(local, event)
    const kind = kindOf(event)
    const asked = kind === 'propose' ? this.#world.asked(argumentOf(event)) : undefined
    const outcomes = ways.map((way) => outcomeOf(way, this.#world.nextOutcome(), kind, asked))
    if (asked) this.#world.commandKinds.add((asked.command as { readonly kind: string }).kind)
    this.#outcomes.add(outcomes, local, event)
    if (ways.some(decides) && !this.#world.byzantine.includes(this.self)) this.#noteDecisions(ways)
    if (kind === 'crash') this.#noteCrash(local, argumentOf(event))
    else if (kind === 'restart') this.#world.faults.add('restart')
    else
      this.#world.hasChangedState ||= ways.some(
        ({ next }) => this.fieldsOf(next) !== this.fieldsOf(local),
      )
    this.onNewStep?.(local, event, outcomes)
    if (!this.#world.isTrusted)
      this.#again.add(local, event, (earlier, what) => this.#rerun(earlier, what))
    return outcomes
  }

  #noteDecisions(ways: readonly StepWay[]): void {
    this.#world.hasDecided = true
    for (const value of ways.flatMap(decidedValuesOf)) this.#world.decidedValues.add(value)
  }

  #noteCrash(local: number, survivingRecords: number): void {
    const { faults, crashedNodes } = this.#world
    faults.add('crash')
    crashedNodes.add(this.self)
    if (survivingRecords < this.stateOf(local).unsynced.length) faults.add('lostWrite')
  }

  /** The cached outcomes of an event in this state, if the node has taken that step before. */
  known(local: number, event: LocalEvent): readonly StepOutcome[] | undefined {
    return this.#outcomes.get(local, event)
  }

  /** Renumbers the nodes in another node's state. Returns the id of the result in this node's table. */
  renamed(other: ExploredNode<N>, local: number, renaming: Renaming): number {
    const { state, fields, disk, application } = other.parts(local)
    return this.#states.intern({
      ...state,
      fields: fields ? this.#renamedFields(fields, renaming) : none,
      disk: this.#renamedFields(disk, renaming),
      application: this.#states.internApplication(application),
      unsynced: state.unsynced.map((record) => this.#world.renamedRecord(record, renaming)),
      outbox: inOrderOfLeaving(
        state.outbox.map((one) => this.#world.renamedDeparture(one, renaming)),
        this.#world.links,
      ),
    })
  }

  #renamedFields(node: N, renaming: Renaming): number {
    const { state } = this.#options.nodeClass
    const target = asFields(this.#folding)
    state.copyInto(asFields(node), target)
    Object.assign(target, state.renamed(target, renaming))
    return this.#states.internFields(this.#folding)
  }

  /** The snapshot of the node's state machine. */
  applicationSnapshot(local: number): Uint8Array {
    this.#application.load(this.#states.parts(local).application)
    return this.#application.snapshot()
  }

  /** The distinct outcomes of a step. */
  #ways(local: number, event: LocalEvent): StepWay[] {
    const ways = this.#draws.isDefault
      ? this.#searchedWays(local, event)
      : this.#givenWays(local, event)
    this.#world.hasBranched ||= ways.length > 1
    return ways
  }

  /** If the world gives no draws, timer jitter counts neither as an outcome nor as a run. */
  #searchedWays(local: number, event: LocalEvent): StepWay[] {
    const draws = this.#draws
    const world = this.#world
    const run = (values: readonly number[]) => {
      draws.follow(values)
      const way = this.#attempt(local, event)
      world.maxDraws = Math.max(world.maxDraws, draws.count)
      return { way, draws: draws.count }
    }
    const first = run([])
    if (first.draws === 0) {
      this.runs += 1
      return [first.way]
    }
    const { ways, values, hasChoice } = new DrawSearch<StepWay>({
      run: (values) => (values.length === 0 ? first : run(values)),
      areAlike: (left, right) => this.#differsOnlyInJitter(left, right),
      haveSameDelays: sameDelays,
    })
    for (const value of values) world.draws.add(value)
    world.hasChosenFromList ||= hasChoice
    this.runs += ways.length
    return ways
  }

  /** Runs a step with each combination of the world's draws. */
  #givenWays(local: number, event: LocalEvent): StepWay[] {
    const draws = this.#draws
    const world = this.#world
    const ways: StepWay[] = []
    draws.reset()
    do {
      const way = this.#attempt(local, event)
      draws.addTo(world.draws)
      world.maxDraws = Math.max(world.maxDraws, draws.count)
      this.runs += 1
      if (!ways.some((known) => sameEffect(known, way))) ways.push(way)
    } while (draws.another())
    return ways
  }

  #differsOnlyInJitter(known: StepWay, way: StepWay): boolean {
    return (
      (known.next === way.next ||
        equalButForDelays(this.#states.at(known.next), this.#states.at(way.next))) &&
      sameEmissions(known, way)
    )
  }

  /** @throws UnsoundProtocol if the step has a different outcome than before */
  #rerun(local: number, event: LocalEvent): void {
    const { runs } = this
    const before = this.known(local, event) as readonly StepOutcome[]
    const now = this.#ways(local, event)
    this.runs = runs
    const isSame = (way: StepWay, i: number) => sameEffect(way, before[i] as StepOutcome)
    if (now.length === before.length && now.every(isSame)) return
    throw UnsoundProtocol.ofUnsteady(this.self, kindOf(event))
  }

  #attempt(local: number, event: LocalEvent): StepWay {
    const before = this.#states.at(local)
    let after = before
    let thrown: string | undefined
    this.#host.hasReadClock = false
    try {
      after = this.#run(before, event, 0)
    } catch (error) {
      // This is not a violation in one step: no step of this class can be trusted.
      if (error instanceof ForgottenPart || error instanceof UnsoundProtocol) throw error
      thrown = thrownText(error)
    }
    if (!this.#world.isTrusted) this.#checkNothingChanged(before, event)
    const { outputs, replies, persisted, timersSet, written, hasReadClock: readsClock } = this.#host
    const drawn = this.#draws.drawn()
    const mayKeepPositions = thrown === undefined && persisted > 0 && !this.#world.isTrusted
    if (mayKeepPositions && this.#world.positions === 'renewed')
      this.#checkIgnoresPositions(before, event, after)
    const next = this.#states.intern(after)
    const sent = this.#departed()
    return { next, sent, outputs, replies, timersSet, written, drawn, readsClock, thrown }
  }

  /**
   * A step must not mutate values of the previous state, because other states share them.
   * @throws UnsoundProtocol if it did
   */
  #checkNothingChanged({ fields, disk }: LocalState, event: LocalEvent): void {
    if (!this.#states.areUnchanged(fields, disk)) {
      throw UnsoundProtocol.ofChanged(this.self, 'a value of an earlier state', kindOf(event))
    }
    if (this.#isEventChanged(event)) {
      throw UnsoundProtocol.ofChanged(this.self, 'its input', kindOf(event))
    }
  }

  #isEventChanged(event: LocalEvent): boolean {
    const argument = argumentOf(event)
    switch (kindOf(event)) {
      case 'deliver':
        return !this.#world.envelopes.isUnchanged(argument)
      case 'propose':
        return !this.#world.isCommandUnchanged(argument)
      default:
        return false
    }
  }

  /** The envelopes that the last step sent, sorted by link. */
  #departed(): number[] {
    const { slotsFor } = this.#options
    const { envelopes } = this.#world
    const { sent } = this.#host
    const addressed = slotsFor
      ? sent.flatMap((id) => slotsFor(envelopes.to(id)).map((to) => envelopes.readdressed(id, to)))
      : sent
    return this.#world.links.sort(addressed)
  }

  /** Repeats the step with shifted record positions. A state whose records are all durable must not depend on them. */
  #checkIgnoresPositions(before: LocalState, event: LocalEvent, after: LocalState): void {
    if (before.unsynced.length > 0 || after.unsynced.length > 0) return
    const repeats = (offset: number) => {
      this.#draws.rewind()
      return localIdentity.equal(this.#run(before, event, offset), after)
    }
    if (repeats(1)) return
    // A step that tosses a coin of its own differs without any shift, but not every time.
    for (let tries = 0; tries < 32; tries += 1)
      if (!repeats(0)) throw UnsoundProtocol.ofUnsteady(this.self, kindOf(event))
    throw new UnsoundProtocol(
      "the protocol's state keeps the position of a record that is on disk: give its worlds positions: 'counted'",
    )
  }

  /** @param offset is added to the positions of new records */
  #run(before: LocalState, event: LocalEvent, offset: number): LocalState {
    this.#host.load(before)
    this.#host.persisted += offset
    this.#application.load(this.#states.application(before.application))
    const argument = argumentOf(event)
    const kind = kindOf(event)
    if (kind === 'crash') return this.#crashed(before, argument)
    let { disk } = before
    const node = this.#running
    this.#copy(this.#states.fields(kind === 'restart' ? disk : before.fields), node)
    switch (kind) {
      case 'deliver': {
        const { envelopes } = this.#world
        node.receive(envelopes.from(argument), envelopes.message(argument))
        break
      }
      case 'timeout':
        this.#expire(argument, node)
        break
      case 'propose': {
        const { command, request } = this.#world.asked(argument)
        node.propose(command, request)
        break
      }
      case 'mine':
        this.#host.clockMicros += this.#world.miningMicros
        node.mined(this.#world.work.mint(node.template(), before.mining))
        break
      case 'sync':
        disk = this.#sync(disk, 1)
        break
      case 'restart':
        node.start()
        break
    }
    if (this.#world.disk === 'instant') disk = this.#syncAll(disk)
    // If equality ignored a part, different states would be merged.
    if (!this.#world.isTrusted) checkNoFieldForgotten(this.#options.nodeClass.state, asFields(node))
    return this.#save(before, disk)
  }

  #expire(timer: number, node: N): void {
    const host = this.#host
    host.clockMicros = Math.max(host.clockMicros, host.deadlines[timer] as number)
    host.deadlines[timer] = unarmed
    node.timeout(this.#world.timers[timer] as string)
  }

  /** Makes the oldest records durable and notifies the node. Returns the id of the new durable state. */
  #sync(disk: number, count: number): number {
    const host = this.#host
    const fold = this.#fold(disk, host.unsynced.slice(0, count))
    for (let i = 0; i < count; i += 1) host.synced()
    this.#running.durable(host.persisted - host.unsynced.length)
    return fold
  }

  /** Makes all records durable. A node may persist more when it is notified, so this loops. */
  #syncAll(disk: number): number {
    let fold = disk
    while (this.#host.unsynced.length > 0) fold = this.#sync(fold, this.#host.unsynced.length)
    return fold
  }

  /** Applies the records with these ids to the durable state. Returns the id of the result. */
  #fold(disk: number, records: readonly number[]): number {
    if (records.length === 0) return disk
    this.#copy(this.#states.fields(disk), this.#folding)
    for (const record of records) this.#folding.apply(this.#world.record(record))
    return this.#states.internFields(this.#folding)
  }

  /** A crash loses memory, timers and unsent messages. Of the unsynced records, the oldest `survivors` remain. */
  #crashed(before: LocalState, survivors: number): LocalState {
    const lost = before.unsynced.length - survivors
    return {
      ...this.#unused,
      disk: this.#fold(before.disk, before.unsynced.slice(0, survivors)),
      clockMicros: before.clockMicros,
      persisted: this.#world.positions === 'counted' ? before.persisted - lost : 0,
    }
  }

  #save(before: LocalState, disk: number): LocalState {
    const { clockMicros, deadlines, mining, persisted, unsynced, outbox } = this.#host
    const renewed = this.#world.positions === 'renewed' && unsynced.length === 0
    return {
      fields: this.#states.internFields(this.#running),
      disk,
      application: this.#application.isUsed
        ? this.#states.internApplication(this.#application.save())
        : before.application,
      clockMicros,
      deadlines,
      mining,
      persisted: renewed ? 0 : persisted,
      unsynced: compact(unsynced),
      outbox: inOrderOfLeaving(compact(outbox), this.#world.links),
    }
  }

  #copy(from: N, to: N): void {
    this.#options.nodeClass.state.copyInto(asFields(from), asFields(to))
    if (this.#options.reversed) reverseContainers(asFields(to))
  }

  #make(host: ModelCheckerHost): N {
    return new this.#options.nodeClass(host, this.#options.parameters as never)
  }
}
