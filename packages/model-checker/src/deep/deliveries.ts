import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import { deliver, kindOf, localEvent } from '../node/local-event.ts'
import { Lies, type PreparedLie } from './lies.ts'
import type { Moves } from './moves.ts'
import { allSlots, type RoundNetwork } from './round-network.ts'
import { delivered, envelopeOf, type Packet } from './run.ts'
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
  readonly #lies: Lies<N>
  /** The probability that a twin's message is replaced by a lie. */
  #lieRate = 0
  /** If set, they lie only in messages of this kind. */
  #liedKind: string | undefined = undefined
  /** Whether twins send each message of a correct node as their own too. */
  #echoes = false
  /** The last lie of this round and the message that it replaced, so that other receivers get the same. */
  #told: (PreparedLie & { readonly truth: number }) | undefined = undefined

  constructor(runner: Runner<N>, random: Random, moves: Moves<N>) {
    this.#runner = runner
    this.#random = random
    this.#moves = moves
    this.#lies = new Lies(runner, random)
  }

  /** Draws how the twins behave in the next rounds. */
  drawLying(): void {
    const random = this.#random
    if (!this.#runner.setup.bounds.lies) return
    this.#lieRate = random.pick([0, 0.1, 0.3])
    const { kinds } = this.#runner.setup.nodeClass.schema.message
    this.#liedKind = kinds.length > 0 && random.bernoulli(0.6) ? random.pick(kinds) : undefined
    this.#echoes = random.bernoulli(0.5)
  }

  /**
   * Delivers the messages from this index on, then the messages that they cause, and so on. The last of these
   * phases reaches only some nodes.
   */
  inPhases(network: RoundNetwork<N>, first: number, phases: number): void {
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
        if (network.letsThrough(packet, receivers)) this.#deliverAt(at)
        else this.#holdBack(at)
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
      if (!(isOldest && runner.disturb(run, index, 'lose'))) this.#deliverAt(index)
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
      if (this.#deliverAt(this.#random.below(pending.length))) return true
    return false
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
    const earlier = run.moves().filter(({ event, lie }) => kindOf(event) === 'deliver' && !lie)
    const among = this.#random.bernoulli(0.5) ? earlier.slice(-4) : earlier
    for (let attempt = 0; attempt < 3 && among.length > 0; attempt += 1) {
      const { slot, event } = this.#random.pick(among)
      if (!this.#moves.costly(slot, event)) continue
      if (!isFree) runner.spend(run, duplications)
      runner.setup.world.faults.add('duplication')
      return true
    }
    return false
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
    this.#deliverAt(at)
    return true
  }

  /** A twin sends a variant of any earlier message, also of one from a correct node. */
  unprompted(network: RoundNetwork<N>): boolean {
    const random = this.#random
    const { run } = this.#moves
    const { twins, world } = this.#runner.setup
    const truth = this.#lies.isLeft(run) ? this.#lies.anySent(run) : undefined
    if (truth === undefined) return false
    const twin = random.pick(world.nodes.filter((node) => twins.isTwin(node)))
    const to = random.pick(world.nodes)
    if (!this.#lieAbout(truth, twin, to)) return false
    for (const other of random.bernoulli(0.5) ? world.nodes : [])
      if (other !== to && network.includes(other))
        this.#moves.tell(this.#told as PreparedLie, other)
    return true
  }

  endRound(): void {
    const { run } = this.#moves
    const pending = run.pending.filter((packet) => packet !== delivered)
    const { timing, world } = this.#runner.setup
    const mayForget = pending.length > maxPending && timing === 'free' && !world.links.areOrdered
    run.pending = mayForget ? pending.slice(-maxPending) : pending
    this.#told = undefined
  }

  /** On an ordered link, the earlier messages are first delivered or lost. */
  #deliverAt(index: number): boolean {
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
    const hasLied = this.#lieRate > 0 && this.#lieInstead(envelope, to)
    if (hasLied && (!isLockstep || run.isOver)) return true
    if (this.#echoes) this.#echo(envelope, to)
    if (this.#moves.free(to, localEvent(deliver, envelope))) return true
    // A message that is ignored now may matter later. But most are stale, and trying them again is wasted.
    if (this.#random.bernoulli(0.5) || isLockstep || runner.setup.world.links.isOrdered(envelope))
      run.pending[index] = packet
    return false
  }

  #lieInstead(envelope: number, to: number): boolean {
    const { twins, world } = this.#runner.setup
    const from = world.envelopes.from(envelope)
    if (!twins.isTwin(from) || !this.#runner.isCorrect(to)) return false
    if (this.#told?.truth === world.envelopes.contentOf(envelope))
      return this.#random.bernoulli(0.8) && this.#moves.tell(this.#told, to)
    // The twin's code does not know of the lie. Its votes would get in before the echoes that support the lie.
    if (this.#told && this.#echoes) return true
    const lies =
      this.#lies.isLeft(this.#moves.run) && this.#random.bernoulli(this.#lieRateFor(envelope))
    return lies && this.#lieAbout(envelope, from, to)
  }

  /** A twin gains most by choosing one kind of message, and being honest in the others. */
  #lieRateFor(envelope: number): number {
    const kind = this.#runner.setup.world.envelopes.kindOf(envelope)
    if (this.#moves.run.decision !== 0 && this.#lies.hasCertificate(envelope)) return 0.6
    return this.#liedKind === undefined ? this.#lieRate : kind === this.#liedKind ? 0.9 : 0
  }

  #lieAbout(truth: number, twin: number, to: number): boolean {
    const { run } = this.#moves
    const lie = this.#lies.about(run, truth, twin, to)
    if (!lie || !this.#moves.tell(lie, to)) return false
    this.#told = { ...lie, truth: this.#runner.setup.world.envelopes.contentOf(truth) }
    run.lies += 1
    run.cost += 1
    return true
  }

  #echo(envelope: number, to: number): void {
    const runner = this.#runner
    const { twins, world } = runner.setup
    if (!runner.isCorrect(to) || !runner.isCorrect(world.envelopes.from(envelope))) return
    for (const twin of twins.withoutSides) {
      const lie = this.#lies.echo(this.#moves.run, envelope, twin)
      if (lie) this.#moves.tell(lie, to)
    }
  }
}
