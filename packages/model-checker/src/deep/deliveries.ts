import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import { argumentOf, deliver, kindOf, type LocalEvent, localEvent } from '../node/local-event.ts'
import type { LyingTwins } from './lying-twins.ts'
import type { Moves } from './moves.ts'
import { allSlots, type Network } from './round-network.ts'
import { delivered, envelopeOf, type MadeMove, type Packet, type Run, senderOf } from './run.ts'
import type { Runner } from './runner.ts'

/** Older messages are forgotten, which stands for their loss. An ordered link forgets nothing. */
const maxPending = 200
/** The probability that a lossy ordered link loses a message that a round holds back. */
const heldBackLossRate = 0.3

/** The deliveries of the current run: of messages in flight, of duplicates, and of lies. */
export class Deliveries<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #moves: Moves<N>
  readonly #lying: LyingTwins<N>

  constructor(runner: Runner<N>, random: Random, moves: Moves<N>, lying: LyingTwins<N>) {
    this.#runner = runner
    this.#random = random
    this.#moves = moves
    this.#lying = lying
  }

  /**
   * Delivers the messages from this index on, then the messages that they cause, and so on. The last of these
   * phases reaches only some nodes.
   * @param isDone ends the deliveries early
   */
  inPhases(network: Network, first: number, phases: number, isDone?: () => boolean): void {
    const random = this.#random
    const { run } = this.#moves
    const { pending } = run
    const isShuffled = random.bernoulli(0.5)
    const { decision, committed } = run
    const stopsAtDecision = random.bernoulli(decision === 0 ? 0.8 : 0.5)
    let start = first
    for (let phase = 0; phase <= phases && start < pending.length; phase += 1) {
      const stop = pending.length
      const receivers = phase === phases ? random.nextUint32() : allSlots
      for (let at = start; at < stop; at += 1) {
        if (
          run.isOver ||
          (stopsAtDecision && (run.decision !== decision || run.committed !== committed))
        )
          return
        this.#moveForward(isShuffled ? at + random.below(stop - at) : at, at)
        const packet = pending[at] as Packet
        if (packet === delivered) continue
        if (!network.letsThrough(packet, receivers)) this.#holdBack(at)
        else if (this.deliverAt(at) && isDone?.()) return
      }
      start = stop
    }
  }

  /** Moves a packet to an earlier index. On an ordered link, the oldest packet from that index on moves instead. */
  #moveForward(from: number, to: number): void {
    const { run } = this.#moves
    const { pending } = run
    const packet = pending[from] as Packet
    if (!this.#runner.setup.world.links.areOrdered) {
      pending[from] = pending[to] as Packet
      pending[to] = packet
      return
    }
    const at = packet === delivered ? from : this.#runner.oldestOnLink(run, envelopeOf(packet), to)
    pending.splice(to, 0, ...pending.splice(at, 1))
  }

  /**
   * A message that stays on an ordered link arrives before all later ones. So a lossy link sometimes loses it. In
   * lockstep no message can stay.
   */
  #holdBack(index: number): void {
    const runner = this.#runner
    const { run } = this.#moves
    const envelope = envelopeOf(run.pending[index] as Packet)
    if (runner.setup.timing === 'lockstep') {
      const isOldest =
        !runner.setup.world.links.isOrdered(envelope) ||
        runner.oldestOnLink(run, envelope) === index
      if (!(isOldest && runner.disturb(run, index, 'lose'))) this.deliverAt(index)
      return
    }
    if (!runner.setup.world.links.isOrdered(envelope)) return
    if (runner.oldestOnLink(run, envelope) === index && this.#random.bernoulli(heldBackLossRate))
      runner.disturb(run, index, 'lose')
  }

  /** Delivers any one message in flight. */
  late(): boolean {
    const { pending } = this.#moves.run
    for (let attempt = 0; attempt < 4 && pending.length > 0; attempt += 1)
      if (this.deliverAt(this.#random.below(pending.length))) return true
    return false
  }

  /**
   * Delivers an old message that a node would have ignored in the state `before`, but accepts now. If the channels may
   * duplicate, it can be one that has arrived already.
   */
  acceptedAgain(slot: number, before: number): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    const { world, timing, budgets } = runner.setup
    const now = run.locals[slot] as number
    const node = runner.node(slot)
    if (timing === 'lockstep' || !node.isUp(before) || !node.isUp(now)) return false
    const reacts = (local: number, envelope: number) =>
      runner
        .outcomesAt(slot, local, localEvent(deliver, envelope))
        .some(({ next, sent, replies }) => next !== local || sent.length + replies.length > 0)
    const inFlight = runner.inFlight(run)
    const mayDuplicate = !world.links.areOrdered && runner.isLeft(run, budgets.duplications)
    const arrived = mayDuplicate ? arrivalsIn(run).map(({ event }) => argumentOf(event)) : []
    runner.countSteps(run.depth >> 2)
    const envelope = this.#random
      .shuffle(
        [...new Set([...inFlight, ...arrived])].filter((one) => runner.recipients.of(one) === slot),
      )
      .find((one) => reacts(now, one) && !reacts(before, one))
    if (envelope === undefined) return false
    const at = run.pending.findIndex((one) => one !== delivered && envelopeOf(one) === envelope)
    if (at >= 0) return this.deliverAt(at)
    return inFlight.includes(envelope)
      ? this.#moves.free(slot, localEvent(deliver, envelope))
      : this.#deliverAgain(slot, localEvent(deliver, envelope))
  }

  /** The indexes of the packets in flight to a slot. */
  pendingFor(slot: number): number[] {
    const { pending } = this.#moves.run
    return [...pending.keys()].filter((at) => {
      const packet = pending[at] as Packet
      return packet !== delivered && this.#runner.recipients.of(envelopeOf(packet)) === slot
    })
  }

  /** Delivers a message again. */
  duplicate(): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    // A copy of a message that has already arrived would be out of order, or too late for its round.
    if (runner.setup.world.links.areOrdered || runner.setup.timing === 'lockstep')
      return this.#duplicateInOrder()
    const { duplications } = runner.setup.budgets
    const isFree = runner.setup.network === 'set'
    if (!isFree && !runner.isLeft(run, duplications)) return false
    const earlier = arrivalsIn(run)
    const among = this.#random.bernoulli(0.5) ? earlier.slice(-4) : earlier
    for (let attempt = 0; attempt < 3 && among.length > 0; attempt += 1) {
      const { slot, event } = this.#random.pick(among)
      if (this.#deliverAgain(slot, event)) return true
    }
    return false
  }

  #deliverAgain(slot: number, event: LocalEvent): boolean {
    const { network, budgets, world } = this.#runner.setup
    if (!this.#moves.costly(slot, event)) return false
    if (network !== 'set') this.#runner.spend(this.#moves.run, budgets.duplications)
    world.faults.add('duplication')
    return true
  }

  /** Duplicates the oldest message of some link, and delivers the first copy. */
  #duplicateInOrder(): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    const inFlight = run.pending.filter((packet) => packet !== delivered)
    if (inFlight.length === 0) return false
    const at = runner.oldestOnLink(run, envelopeOf(this.#random.pick(inFlight)))
    if (!runner.disturb(run, at, 'duplicate')) return false
    run.cost += 1
    this.deliverAt(at)
    return true
  }

  endRound(): void {
    const { run } = this.#moves
    const pending = run.pending.filter((packet) => packet !== delivered)
    const { timing, world } = this.#runner.setup
    const mayForget = pending.length > maxPending && timing === 'free' && !world.links.areOrdered
    run.pending = mayForget ? pending.slice(-maxPending) : pending
    this.#lying.endRound()
  }

  /** Delivers the packet at an index. On an ordered link, the earlier messages are first delivered or lost. */
  deliverAt(index: number): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    const packet = run.pending[index] as Packet
    if (packet === delivered) return false
    const envelope = envelopeOf(packet)
    if (!runner.setup.world.links.isOrdered(envelope)) return this.#deliverOne(index)
    for (;;) {
      const oldest = runner.oldestOnLink(run, envelope)
      if (oldest === index) return this.#deliverOne(index)
      const isLost = this.#random.bernoulli(0.5) && runner.disturb(run, oldest, 'lose')
      if (!isLost && !this.#deliverOne(oldest)) return false
    }
  }

  #deliverOne(index: number): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    const packet = run.pending[index] as Packet
    const envelope = envelopeOf(packet)
    const to = runner.recipients.of(envelope)
    run.pending[index] = delivered
    const isLockstep = runner.setup.timing === 'lockstep'
    // In lockstep the true message must arrive too, after the lie.
    const hasLied = this.#lying.replaces(envelope, to)
    if (hasLied && (!isLockstep || run.isOver)) return true
    this.#lying.echo(envelope, to)
    if (this.#moves.free(to, localEvent(deliver, envelope))) return true
    // A twin's message that would cause a withheld decision stays, so that the twin can still replace it.
    const isWithheld = !runner.isCorrect(senderOf(packet)) && runner.answers(run, to, envelope)
    // A message that is ignored now may matter later. But most are stale, and trying them again is wasted.
    if (
      this.#random.bernoulli(0.5) ||
      isWithheld ||
      isLockstep ||
      runner.setup.world.links.isOrdered(envelope)
    )
      run.pending[index] = packet
    return false
  }
}

/** Only a message that has really arrived can arrive again. */
function arrivalsIn(run: Run): MadeMove[] {
  return run
    .moves()
    .filter(({ event, lie, fault }) => kindOf(event) === 'deliver' && !lie && !fault)
}
