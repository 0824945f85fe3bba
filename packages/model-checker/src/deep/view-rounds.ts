import type { AnyNode } from '@quorate/protocol-api'
import { deliver, type LocalEvent, localEvent } from '../node/local-event.ts'
import type { Network } from './round-network.ts'
import type { RoundParts } from './round-parts.ts'
import { envelopeOf, type Packet, senderOf } from './run.ts'
import { ViewSchedule } from './view-schedule.ts'
import type { Views } from './views.ts'

/** A view that has not ended after this many timeouts per node gets another schedule. */
const maxTimeoutsPerNode = 3

/** With two more views, a block heads a chain of three. */
const followUpViews = 2

/** Rounds that each last for one view, under a schedule of its own. */
export class ViewRounds<N extends AnyNode> {
  readonly #parts: RoundParts<N>
  readonly #views: Views<N>

  constructor(parts: RoundParts<N>, views: Views<N>) {
    this.#parts = parts
    this.#views = views
  }

  /**
   * Plays one view, or all views up to the next one that a twin leads. That costs as much as one event. Returns whether
   * the last view has ended.
   */
  play(): boolean {
    const { runner, random, moves, lying, protocol } = this.#parts
    const { run } = moves
    const { cost, lies } = run
    const draw = run.decision === 0 ? 1 : random.next()
    const kind = draw < 0.2 ? 'waiting' : draw < 0.45 ? 'calm' : 'partitioned'
    let hasEnded = true
    for (let left = runner.setup.world.nodes.length; left > 0 && hasEnded; left -= 1) {
      const schedule = new ViewSchedule(this.#parts, this.#views, kind)
      const liesAboutCertificates = random.bernoulli(kind === 'partitioned' ? 0.1 : 0.9)
      lying.drawForView(
        liesAboutCertificates ? { view: schedule.view, views: this.#views } : undefined,
      )
      hasEnded = this.#playView(schedule)
      if (kind !== 'waiting' || schedule.isLed) break
    }
    // A block that conflicts with a committed one shows only once later views have committed it too.
    const followsUp = kind !== 'partitioned' && lying.hasMisled && protocol?.shape === 'log'
    for (let left = followsUp ? followUpViews : 0; left > 0 && hasEnded; left -= 1) {
      lying.onlyEcho()
      hasEnded = this.#playView(new ViewSchedule(this.#parts, this.#views, 'calm'))
    }
    run.cost = Math.min(run.cost, cost + 1 + ((run.lies - lies) >> 1))
    return hasEnded
  }

  /**
   * Delivers what the schedule allows, and fires a timer whenever nothing else can happen. Returns whether a correct
   * node has left the view.
   */
  #playView(schedule: ViewSchedule<N>): boolean {
    const { runner, random, moves } = this.#parts
    const { run } = moves
    const slots = random.shuffle([...run.locals.keys()].filter((slot) => schedule.includes(slot)))
    const hasEnded = () => {
      const correct = slots.filter((slot) => runner.isCorrect(slot) && schedule.includes(slot))
      return this.#views.latest(run, correct) > schedule.view
    }
    this.#submit()
    if (slots.length > 0 && random.bernoulli(0.1)) moves.crash(random.pick(slots))
    this.#deliver(schedule, 0)
    const retransmitters = new Set<number>()
    for (let left = maxTimeoutsPerNode * slots.length; left > 0; left -= 1) {
      const old = run.pending.length
      if (run.isOver || hasEnded() || !this.#advance(slots, schedule, retransmitters)) break
      this.#deliver(schedule, old)
    }
    return hasEnded()
  }

  /** In the first view, neighbours get different requests, so that consecutive leaders propose different values. */
  #submit(): void {
    const { random, moves, events } = this.#parts
    const isFirst = moves.run.submitted === 0
    const share = isFirst ? 0.95 : random.pick([0, 0, 0, 0.5])
    const offset = random.bernoulli(0.8) ? 0 : 1
    for (const slot of moves.run.locals.keys()) {
      if (!random.bernoulli(share)) continue
      if (!(isFirst && events.submit(slot, (slot + offset) % 2))) events.submit(slot)
    }
  }

  /**
   * A twin's votes arrive one at a time, and only when nothing else can. The twin can then vote for its own lie
   * instead, or replace the vote that would complete a phase.
   */
  #deliver(schedule: ViewSchedule<N>, first: number): void {
    const { runner, moves, deliveries, lying, maxPhases } = this.#parts
    const { run } = moves
    const isLate = (packet: Packet) =>
      !runner.isCorrect(senderOf(packet)) &&
      runner.isCorrect(runner.recipients.of(envelopeOf(packet))) &&
      !lying.targets(envelopeOf(packet))
    const only = (late: boolean): Network => ({
      letsThrough: (packet) => isLate(packet) === late && schedule.letsThrough(packet),
    })
    for (let start = first; !run.isOver; ) {
      const { decision, committed } = run
      deliveries.inPhases(only(false), start, maxPhases)
      if (run.decision !== decision || run.committed !== committed) {
        // The deliveries stop at a decision, so some of the packets may be left.
        start = first
        continue
      }
      const { depth } = run
      start = run.pending.length
      deliveries.inPhases(only(true), first, 0, () => true)
      if (run.depth === depth) return
    }
  }

  /**
   * Fires a timer at the node that is furthest behind. Some protocols start that timer only after a quorum of messages,
   * so a node without a timer gets a message that does not complete its phase. A retransmission is the last resort.
   * @param slots in the order of their turns
   * @param retransmitters the slots that have retransmitted in this view
   */
  #advance(slots: number[], schedule: ViewSchedule<N>, retransmitters: Set<number>): boolean {
    const { moves, events } = this.#parts
    const viewAt = (slot: number) => this.#views.of(moves.run, slot)
    const retransmits = (slot: number) =>
      !retransmitters.has(slot) && retransmitters.add(slot) && events.timeOut(slot)
    const behind = slots
      .filter((slot) => schedule.includes(slot) && viewAt(slot) <= schedule.view)
      .sort((left, right) => viewAt(left) - viewAt(right))
    const moved =
      behind.find((slot) => events.timeOut(slot, (event) => this.#changesFields(slot, event))) ??
      behind.find((slot) => this.#deliverUnanswered(slot, schedule)) ??
      behind.find(retransmits)
    if (moved === undefined) return false
    slots.splice(slots.indexOf(moved), 1)
    slots.push(moved)
    return true
  }

  /** Delivers a message of the node's view that the node takes without an answer. A twin lies to make one. */
  #deliverUnanswered(slot: number, schedule: ViewSchedule<N>): boolean {
    const { runner, moves, deliveries, lying } = this.#parts
    const { run } = moves
    const views = this.#views
    const view = views.of(run, slot)
    const packetAt = (at: number) => run.pending[at] as Packet
    const isOfTwin = (at: number) => !runner.isCorrect(senderOf(packetAt(at)))
    const isUnanswered = (envelope: number) =>
      !runner.answers(run, slot, envelope) &&
      this.#changesFields(slot, localEvent(deliver, envelope))
    const held = deliveries
      .pendingFor(slot)
      .filter((at) => view >= 0 && views.ofMessage(envelopeOf(packetAt(at))) === view)
      .filter((at) => schedule.connects(packetAt(at)))
      .sort((left, right) => Number(isOfTwin(left)) - Number(isOfTwin(right)))
    const harmless = held.find((at) => isUnanswered(envelopeOf(packetAt(at))))
    if (harmless !== undefined) return deliveries.deliverAt(harmless)
    return held.filter(isOfTwin).some((at) => {
      const truth = envelopeOf(packetAt(at))
      const isWanted = (lie: number) =>
        views.ofMessage(lie) === view &&
        views.phaseOf(lie) === views.phaseOf(truth) &&
        isUnanswered(lie)
      return runner.answers(run, slot, truth) && lying.sendsVariant(truth, slot, isWanted)
    })
  }

  #changesFields(slot: number, event: LocalEvent): boolean {
    const { runner, moves } = this.#parts
    const node = runner.node(slot)
    const before = node.fieldsOf(moves.run.locals[slot] as number)
    return runner
      .outcomes(moves.run, slot, event)
      .some(({ next, thrown }) => thrown !== undefined || node.fieldsOf(next) !== before)
  }
}
