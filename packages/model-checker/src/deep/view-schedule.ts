import type { AnyNode } from '@quorate/protocol-api'
import { allSlots, type Slots } from './round-network.ts'
import type { RoundParts } from './round-parts.ts'
import { envelopeOf, type Packet, senderOf } from './run.ts'
import type { Phase, Views } from './views.ts'

/**
 * - `partitioned`: nodes may be cut off, and a partition may strike.
 * - `calm`: all undecided nodes hear each other, so that a twin can drive another value through.
 * - `waiting`: the same, except that a correct leader is not heard. Such views pass until a twin leads.
 */
export type ViewKind = 'partitioned' | 'calm' | 'waiting'

/**
 * Which messages get through in one view, as in Twins (Bano et al., 2021). A few nodes may be cut off for the whole
 * view. Among the others, a partition strikes in one phase, whose messages then reach only one side. The messages of
 * later views wait for their own schedule.
 */
export class ViewSchedule<N extends AnyNode> {
  readonly view: number
  /** Whether a message of a leader has got through. */
  isLed = false
  readonly #kind: ViewKind
  readonly #parts: RoundParts<N>
  readonly #views: Views<N>
  #cutOff: Slots = 0
  /** By slot: the slots that its messages reach. */
  readonly #audiences: Slots[]
  readonly #struckPhase: Phase | undefined
  /** The slots that the messages of that phase reach. */
  #reached: Slots
  readonly #phases = new Set<Phase>()
  /** The packets of earlier views that were in flight when this view began. */
  readonly #stale: ReadonlySet<Packet>

  constructor(parts: RoundParts<N>, views: Views<N>, kind: ViewKind) {
    const { runner, random, moves } = parts
    const { run } = moves
    const { twins, world } = runner.setup
    const correct = world.nodes.filter((node) => runner.isCorrect(node))
    this.#parts = parts
    this.#views = views
    this.#kind = kind
    // A view change goes wrong when it does not hear from the nodes that know most.
    const avoided = this.#isPartitioned && random.bernoulli(0.5) ? run.informed : 0
    const isComplete = this.#drawCutOff(correct, avoided) === 0
    const isStruck = this.#isPartitioned && random.bernoulli(avoided ? 0.3 : 0.7)
    this.#struckPhase = isStruck ? views.drawPhase(random) : undefined
    const one = 1 << random.pick(correct)
    this.#reached = random.pick([0, one, one, random.nextUint32()])
    this.#audiences = run.locals.map(() => allSlots)
    for (const twin of twins.withoutSides) {
      const copies = [twin, twins.secondOf(twin)]
      if (random.bernoulli(avoided & (1 << twin) ? 0.5 : 0.15)) copies.reverse()
      this.#drawAudiences(copies as [number, number], isComplete)
    }
    const present = correct.filter((node) => this.includes(node))
    this.view = views.latest(run, present)
    const isStale = (packet: Packet) => (views.ofMessage(envelopeOf(packet)) ?? -1) < this.view
    this.#stale = new Set(random.bernoulli(0.1) ? [] : run.pending.filter(isStale))
  }

  get #isPartitioned(): boolean {
    return this.#kind === 'partitioned'
  }

  /** Cuts off at most as many correct nodes as may be faulty. Returns the number that take no part in the view. */
  #drawCutOff(correct: readonly number[], avoided: Slots): number {
    const { random, moves, maxFaulty } = this.#parts
    const { deciders, firstDecider } = moves.run
    const absent = new Set(correct.filter((node) => deciders & (1 << node)))
    if (firstDecider >= 0 && random.bernoulli(this.#isPartitioned ? 0.4 : 0.8))
      absent.add(firstDecider)
    for (const node of correct)
      if (avoided & (1 << node) && absent.size < maxFaulty) absent.add(node)
    while (absent.size < maxFaulty && this.#isPartitioned && random.bernoulli(0.2))
      absent.add(random.pick(correct))
    for (const node of absent) this.#cutOff |= (1 << node) & ~deciders
    return absent.size
  }

  /**
   * In most views, one copy of a twin speaks to all nodes. It often hears even the struck phase, and so knows more
   * than they do.
   * @param mayBeSilent whether the correct nodes can leave the view without the twin
   */
  #drawAudiences([main, other]: [number, number], mayBeSilent: boolean): void {
    const { random } = this.#parts
    const choices = [allSlots, allSlots, allSlots, mayBeSilent ? 0 : allSlots, random.nextUint32()]
    const audience = this.#isPartitioned ? random.pick(choices) : allSlots
    this.#audiences[main] = audience
    this.#audiences[other] = ~audience
    if (audience === allSlots || audience === 0) this.#cutOff |= 1 << other
    if (random.bernoulli(0.6)) this.#reached |= 1 << main
  }

  /** A node that has decided takes no further part, since it would tell the others. */
  includes(slot: number): boolean {
    return ((this.#cutOff | this.#parts.moves.run.deciders) & (1 << slot)) === 0
  }

  /** Whether a packet's sender and receiver are connected in this view, apart from the struck phase. */
  connects(packet: Packet): boolean {
    const sender = senderOf(packet)
    const receiver = this.#parts.runner.recipients.of(envelopeOf(packet))
    const audience = this.#cutOff & (1 << sender) ? 0 : (this.#audiences[sender] as Slots)
    return (audience & (1 << receiver)) !== 0 && this.includes(receiver)
  }

  letsThrough(packet: Packet): boolean {
    if (!this.connects(packet) || this.#stale.has(packet)) return false
    const envelope = envelopeOf(packet)
    const view = this.#views.ofMessage(envelope) ?? -1
    if (view !== this.view) return view < this.view
    const phase = this.#views.phaseOf(envelope)
    if (!this.#phases.has(phase)) this.#views.notePlayed(phase)
    this.#phases.add(phase)
    const { runner, moves } = this.#parts
    if (phase.isOfLeader && this.#kind === 'waiting' && runner.isCorrect(senderOf(packet)))
      return false
    this.isLed ||= phase.isOfLeader
    if (phase !== this.#struckPhase) return true
    moves.run.informed = this.#reached & ~this.#cutOff
    return (this.#reached & (1 << runner.recipients.of(envelope))) !== 0
  }
}
