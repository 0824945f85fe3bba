import { type AnyNode, mixBytes } from '@quorate/protocol-api'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, deliver, kindOf, type LocalEvent, localEvent } from '../node/local-event.ts'
import { none, unarmed } from '../node/local-state.ts'
import { asFields } from '../node/node-states.ts'
import { PairMap } from '../node/pair-map.ts'
import { outcomeOf, type StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { BoundedEvents, unbounded } from '../states/bounded-events.ts'
import { initialStateOf } from '../states/initial-state.ts'
import { isTransition } from '../states/is-transition.ts'
import { Lockstep } from '../states/lockstep.ts'
import { Recipients } from '../states/recipients.ts'
import type { LinkFault } from '../states/step-view.ts'
import type { Budget } from '../world/bounds.ts'
import { ExtraRequests } from './extra-requests.ts'
import { delivered, envelopeOf, type Packet, packetOf, Run } from './run.ts'
import { type Broken, RunProperties } from './run-properties.ts'

/** No run is longer than this, unless its world says so. */
const defaultMaxDepth = 600

/** A step that runs the protocol's code counts as this many cached ones, plus one for every few bytes of state. */
const stepsPerRun = 10
const bytesPerStep = 50
/** The work of a new history with the states of monitors, and the check of its model. */
const stepsPerHistory = 40

const declaredFaultOf = {
  lose: 'loss',
  'lose with sender': 'lostWithSender',
  duplicate: 'duplication',
} as const

/** Makes the moves of runs, within the bounds of a world, and checks the properties after each. */
export class Runner<N extends AnyNode> {
  readonly setup: SearchSetup<N>
  readonly recipients: Recipients
  readonly properties: RunProperties<N>
  readonly extraRequests: ExtraRequests<N>
  readonly initial = new Run()
  /** The violation that the last move led to. */
  broken: Broken | undefined = undefined
  moves = 0
  /** The length of the longest run. */
  depth = 0
  /**
   * A node that has decided mostly stops, or tells the others. So a run gets further towards a disagreement without
   * the moves in which more nodes decide the same value, or in which a twin decides first.
   */
  withholds: 'nothing' | 'the same decision' | 'twins too' = 'nothing'
  hasDecidedAfterTimeout = false
  hasDecidedAfterRestart = false
  hasCompletedChange = false
  #steps = 0
  readonly #ownEvents: BoundedEvents<N>
  readonly #lockstep: Lockstep<N> | undefined
  readonly #maxDepth: number
  /** By slot and by the id of the node's fields: their size in bytes. */
  readonly #sizes = new PairMap<number>()
  /** By slot. */
  readonly #isCorrect: readonly boolean[]
  /** By command: the bit of its client if that has an earlier request, whose answer it waits for. */
  readonly #awaited: readonly number[]

  constructor(setup: SearchSetup<N>) {
    this.setup = setup
    this.recipients = new Recipients(setup)
    this.properties = new RunProperties(setup)
    this.extraRequests = new ExtraRequests(setup)
    this.#ownEvents = new BoundedEvents(setup)
    this.#lockstep = setup.timing === 'lockstep' ? new Lockstep(setup.nodes) : undefined
    this.#maxDepth = setup.bounds.depth ?? defaultMaxDepth
    this.#isCorrect = setup.nodes.map(({ self }) => !setup.byzantine.includes(self))
    const requests = setup.world.commands.map(({ request }) => request)
    this.#awaited = requests.map(({ client, sequence }) =>
      requests.some((one) => one.client === client && one.sequence < sequence) ? 1 << client : 0,
    )
    this.broken = this.#begin()
  }

  #begin(): Broken | undefined {
    const first = initialStateOf(this.setup)
    if ('thrown' in first) return thrownBy(first.node, first.thrown)
    const run = this.initial
    run.locals = [...first.locals]
    run.pending = first.inFlight.map((one) => packetOf(one, this.setup.world.envelopes.from(one)))
    run.history = first.history
    run.submitted = first.put
    run.used = this.setup.budgets.limits.map(() => 0)
    run.isOver = this.#maxDepth === 0
    return this.properties.ofNodes(run) ?? this.properties.ofHistory(run.history)
  }

  /** The work so far, in cached steps. It is the same on every machine. */
  get steps(): number {
    const { invariants, specification, histories } = this.setup
    const ofHistories = specification ? (histories?.count ?? 0) * stepsPerHistory : 0
    return this.#steps + this.properties.evaluations * invariants.length + ofHistories
  }

  /** Adds the work of steps that were taken elsewhere. */
  countSteps(steps: number): void {
    this.#steps += steps
  }

  isCorrect(slot: number): boolean {
    return this.#isCorrect[slot] === true
  }

  isUp(run: Run, slot: number): boolean {
    return this.node(slot).isUp(run.locals[slot] as number)
  }

  haveAllDecided({ deciders }: Run): boolean {
    return deciders !== 0 && this.#isCorrect.every((is, slot) => !is || deciders & (1 << slot))
  }

  hasTimers({ locals }: Run): boolean {
    return locals.some((local, slot) =>
      this.node(slot)
        .stateOf(local)
        .deadlines.some((one) => one !== unarmed),
    )
  }

  node(slot: number): ExploredNode<N> {
    return this.setup.nodes[slot] as ExploredNode<N>
  }

  /** The timeouts, syncs, crashes and other internal events that may happen at a slot now. */
  ownEvents(run: Run, slot: number): LocalEvent[] {
    const lockstep = this.#lockstep
    lockstep?.selectState(
      run.locals,
      run.pending.every((packet) => packet === delivered),
    )
    return this.node(slot)
      .ownEvents(run.locals[slot] as number)
      .filter(
        (event) =>
          this.isLeft(run, this.#ownEvents.budgetOf(slot, event)) &&
          lockstep?.allows(slot, event) !== false &&
          (kindOf(event) !== 'crash' || this.#ownEvents.mayCrash(slot, run.locals)),
      )
  }

  maySubmit(run: Run, command: number, slot: number): boolean {
    const { commands, twins, clients, world } = this.setup
    const { self } = this.node(slot)
    if (command >= commands.length) {
      const chosen = clients
        ?.enabled(run.history)
        .find(({ event }) => argumentOf(event) === command)
      if (!chosen) return false
      return chosen.node === undefined ? world.serves(self, command) : chosen.node === self
    }
    const { node, copy } = commands[command] as (typeof commands)[number]
    if ((run.submitted & (1 << command)) !== 0) return false
    const awaited = this.#awaited[command] as number
    if ((run.answered & awaited) !== awaited) return false
    if (node === undefined) return world.serves(self, command)
    return slot === (copy === 'second' ? twins.secondOf(node) : node)
  }

  isLeft(run: Run, { limit, word }: Budget): boolean {
    return word === undefined ? limit > 0 : (run.used[word] as number) < limit
  }

  spend(run: Run, { word }: Budget): void {
    if (word !== undefined) run.used[word] = (run.used[word] as number) + 1
  }

  /** The outcomes of an event, whether or not the run takes it. */
  outcomes(run: Run, slot: number, event: LocalEvent): readonly StepOutcome[] {
    return this.outcomesAt(slot, run.locals[slot] as number, event)
  }

  /** Whether the node in a slot is up, and would send or output anything if it got this envelope. */
  answers(run: Run, slot: number, envelope: number): boolean {
    if (!this.isUp(run, slot)) return false
    const outcomes = this.outcomes(run, slot, localEvent(deliver, envelope))
    return outcomes.some(({ sent, outputs }) => sent.length + outputs.length > 0)
  }

  /** Like `outcomes`, in any local state. */
  outcomesAt(slot: number, local: number, event: LocalEvent): readonly StepOutcome[] {
    const node = this.node(slot)
    this.#steps += 1
    const known = node.known(local, event)
    if (known) return known
    this.countRun(slot, local)
    return node.step(local, event)
  }

  /** Adds the work of running the protocol's code on this state of the node in a slot. */
  countRun(slot: number, local: number): void {
    const node = this.node(slot)
    const fields = node.fieldsOf(local)
    this.#steps += stepsPerRun
    if (fields === none) return
    const bytes =
      this.#sizes.get(slot, fields) ??
      this.#sizes.add(
        this.setup.nodeClass.state.size(asFields(node.fieldsAt(fields))),
        slot,
        fields,
      )
    this.#steps += Math.floor(bytes / bytesPerStep)
  }

  /**
   * Makes a move, unless its node is down or ignores it. The caller ensures that the event may happen, and
   * removes a delivered envelope.
   * @param choice any natural number; it selects the outcome of a step that draws random numbers
   * @returns whether the move was made
   */
  move(run: Run, slot: number, event: LocalEvent, choice: number, lie?: string): boolean {
    const { setup } = this
    const node = this.node(slot)
    const local = run.locals[slot] as number
    const kind = kindOf(event)
    const isDown = kind !== 'restart' && !node.isUp(local)
    if (isDown && (kind !== 'deliver' || setup.ignored === 'kept')) return false
    const outcomes = isDown ? [this.#withoutEffect(local)] : this.outcomes(run, slot, event)
    const outcome = outcomes[choice % outcomes.length] as StepOutcome
    const isCorrect = this.isCorrect(slot)
    if (outcome.thrown !== undefined && !isCorrect) return false
    if (!isTransition(setup, node.self, local, event, outcome)) return false
    if (
      outcome.outputs.length > 0 &&
      this.#isWithheld(run, slot, outcome) &&
      !this.#breaksHistory(run, slot, event, outcome)
    )
      return false
    run.last = { slot, event, choice, lie, outcome, before: run.last }
    run.depth += 1
    this.moves += 1
    this.depth = Math.max(this.depth, run.depth)
    if (outcome.thrown !== undefined) return this.#end(run, thrownBy(node.self, outcome.thrown))
    if (kind !== 'deliver') this.#account(run, slot, event)
    run.locals[slot] = outcome.next
    setup.globalClock?.advance(setup.nodes, run.locals, slot, local)
    for (const envelope of outcome.sent) run.pending.push(packetOf(envelope, slot))
    run.isOver = run.depth >= this.#maxDepth
    const { history } = run
    run.history = this.#historyAfter(run, slot, event, outcome)
    if (isCorrect) this.#noteResults(run, slot, outcome)
    const hasChanged =
      (isCorrect || setup.world.isClockInspected) &&
      node.appearanceOf(local) !== node.appearanceOf(outcome.next)
    const broken =
      (run.history === history ? undefined : this.properties.ofHistory(run.history)) ??
      (hasChanged ? this.properties.ofNodes(run) : undefined)
    return broken ? this.#end(run, broken) : true
  }

  /** The index in `run.pending` of the oldest packet on this envelope's link, from `first` on; −1 if there is none. */
  oldestOnLink({ pending }: Run, envelope: number, first = 0): number {
    const { links } = this.setup.world
    const link = links.of(envelope)
    return pending.findIndex(
      (packet, at) => at >= first && packet !== delivered && links.of(envelopeOf(packet)) === link,
    )
  }

  /** The envelopes that are in flight at the end of a run, including those that it has forgotten. */
  inFlight(run: Run): number[] {
    const { world, timing } = this.setup
    if (world.links.areOrdered || timing === 'lockstep')
      return run.pending.filter((packet) => packet !== delivered).map(envelopeOf)
    const inFlight = this.initial.pending.map(envelopeOf)
    for (const { event, lie, outcome } of run.moves()) {
      const at = kindOf(event) === 'deliver' && !lie ? inFlight.indexOf(argumentOf(event)) : -1
      if (at >= 0) inFlight.splice(at, 1)
      for (const envelope of outcome.sent) inFlight.push(envelope)
    }
    return inFlight
  }

  /**
   * Loses or duplicates the packet at this index of `run.pending`, which must be the oldest of its link. A packet that
   * is lost with its sender must be the newest instead, and the sender must be down.
   * @returns whether the bounds allowed it
   */
  disturb(run: Run, at: number, fault: LinkFault): boolean {
    const { losses, duplications } = this.setup.budgets
    const budget = fault === 'lose' ? losses : fault === 'duplicate' ? duplications : unbounded
    if (run.isOver || !this.isLeft(run, budget)) return false
    this.setup.world.faults.add(declaredFaultOf[fault])
    const packet = run.pending[at] as Packet
    const slot = this.recipients.of(envelopeOf(packet))
    const event = localEvent(deliver, envelopeOf(packet))
    const outcome = this.#withoutEffect(run.locals[slot] as number)
    this.spend(run, budget)
    if (fault === 'duplicate') run.pending.splice(at, 0, packet)
    else run.pending[at] = delivered
    run.last = { slot, event, choice: 0, lie: undefined, fault, outcome, before: run.last }
    run.depth += 1
    run.isOver = run.depth >= this.#maxDepth
    this.#steps += 1
    return true
  }

  /** The outcome of a message that no node handles. */
  #withoutEffect(local: number): StepOutcome {
    const way = {
      next: local,
      sent: [],
      outputs: [],
      replies: [],
      timersSet: [],
      drawn: [],
      thrown: undefined,
    }
    return outcomeOf(way, this.setup.world.nextOutcome(), 'deliver')
  }

  #isWithheld(run: Run, slot: number, { outputs }: StepOutcome): boolean {
    if (this.withholds === 'nothing') return false
    return outputs.some((output) => {
      const isCommit = output.kind === 'committed' && output.request !== undefined
      if (output.kind !== 'decided' && !isCommit) return false
      if (run.decision === 0) return !this.isCorrect(slot) && this.withholds === 'twins too'
      if (output.kind === 'decided') return mixBytes(0, output.value) === run.decision
      const isSame =
        output.index === run.decisionIndex && mixBytes(0, output.command) === run.decision
      return isSame && (run.committers & (1 << slot)) === 0
    })
  }

  #breaksHistory(run: Run, slot: number, event: LocalEvent, outcome: StepOutcome): boolean {
    return this.properties.ofHistory(this.#historyAfter(run, slot, event, outcome)) !== undefined
  }

  #historyAfter({ history }: Run, slot: number, event: LocalEvent, outcome: StepOutcome): number {
    const received = kindOf(event) === 'deliver' ? argumentOf(event) : -1
    return this.setup.histories?.after(history, this.node(slot).self, received, outcome) ?? 0
  }

  #end(run: Run, broken: Broken): true {
    this.broken = broken
    run.isOver = true
    return true
  }

  #account(run: Run, slot: number, event: LocalEvent): void {
    this.spend(run, this.#ownEvents.budgetOf(slot, event))
    const kind = kindOf(event)
    if (kind === 'propose' && argumentOf(event) < this.setup.commands.length)
      run.submitted |= 1 << argumentOf(event)
    else if (this.extraRequests.isChange(event)) run.changes += 1
    else if (this.extraRequests.isRepeat(run.last?.before, event)) run.repeats += 1
    if (kind === 'timeout') run.hasTimedOut = true
    if (kind === 'crash') {
      run.crashed |= 1 << slot
      run.deciders &= ~(1 << slot)
    }
  }

  #noteResults(run: Run, slot: number, { outputs, replies }: StepOutcome): void {
    for (const { request, outcome } of replies) {
      if (outcome.kind !== 'done') continue
      run.answered |= 1 << request.client
      this.hasCompletedChange ||= this.extraRequests.isChangeId(request)
    }
    for (const output of outputs) {
      if (output.kind === 'committed') run.highestIndex = Math.max(run.highestIndex, output.index)
      if (output.kind === 'decided') {
        // The fewer nodes know the decision, the more can go wrong.
        if (run.deciders !== 0) run.cost += 2
        run.deciders |= 1 << slot
        if (run.decision === 0) this.#noteNewDecision(run, slot, output.value)
      } else if (output.kind === 'committed' && output.request) {
        if (output.index > run.committed) this.#noteNewDecision(run, slot, output.command)
        run.committed = Math.max(run.committed, output.index)
        run.decisionIndex ||= output.index
        if (output.index === run.decisionIndex) run.committers |= 1 << slot
      }
    }
  }

  #noteNewDecision(run: Run, slot: number, value: Uint8Array): void {
    if (run.firstDecider < 0) run.firstDecider = slot
    run.decision ||= mixBytes(0, value)
    this.hasDecidedAfterTimeout ||= run.hasTimedOut
    this.hasDecidedAfterRestart ||= run.crashed !== 0 && this.setup.bounds.restarts !== 0
  }
}

function thrownBy(node: number, message: string): Broken {
  return { property: 'assertion', message: `node ${node}: ${message}`, nodes: [node] }
}
