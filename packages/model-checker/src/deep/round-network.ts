import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import { envelopeOf, type Packet, type Run, senderOf } from './run.ts'
import type { Runner } from './runner.ts'

/** The probabilities with which the rounds of one run do each thing. */
export interface RoundStyle {
  /** The timers of the whole group fire together, as in a view change. */
  readonly joint: number
  /** The group lacks some nodes. */
  readonly partition: number
  /** The network stays that of the round before. */
  readonly sameGroup: number
  /** One kind of message reaches only some nodes, or none. */
  readonly mute: number
  /** Each message on its own is left in flight. */
  readonly loss: number
  /** The round ends early, in the middle of a phase. */
  readonly cut: number
  /** Nothing is delivered. */
  readonly halt: number
  /** Messages of earlier rounds are delivered too. */
  readonly open: number
  /** The most rounds by which an archived run is continued. */
  readonly maxRounds: number
}

/** A bit for each slot. */
export type Slots = number
export const allSlots: Slots = -1

/** Decides which messages get through. */
export interface Network {
  /** @param receivers the slots that receive anything in this phase */
  letsThrough(packet: Packet, receivers: Slots): boolean
}

/** In this share of the partitions, the nodes outside the group go on as a second group. */
const bothSidesShare = 0.25

/** Which messages get through in a round: those within a group of nodes, except for one muted kind. */
export class RoundNetwork<N extends AnyNode> implements Network {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #group: Slots
  /** Whether the other nodes run too, and hear each other. */
  readonly #hasBothSides: boolean
  readonly #loss: number
  readonly #mutedKind: string | undefined
  readonly #mutedAt: Slots
  /** If not, a Byzantine leader can be the only one whose proposals arrive. */
  readonly #mutesByzantine: boolean

  /** @param group by default it is drawn, and lacks about as many nodes as may be faulty */
  constructor(
    runner: Runner<N>,
    random: Random,
    run: Run,
    style: RoundStyle,
    maxFaulty: number,
    group?: Slots,
  ) {
    const { kinds } = runner.setup.nodeClass.schema.message
    this.#runner = runner
    this.#random = random
    const isPartition = group === undefined && random.bernoulli(style.partition)
    this.#hasBothSides = isPartition && random.bernoulli(bothSidesShare)
    this.#group =
      group ??
      (this.#hasBothSides && random.bernoulli(0.5)
        ? this.#drawHalf()
        : this.#drawGroup(run, isPartition, Math.max(1, maxFaulty)))
    this.#loss = style.loss
    this.#mutedKind =
      kinds.length > 0 && random.bernoulli(style.mute) ? random.pick(kinds) : undefined
    this.#mutedAt = random.bernoulli(0.6) ? allSlots : random.nextUint32()
    this.#mutesByzantine = random.bernoulli(0.6)
  }

  /** Whether a slot takes part in the round. */
  includes(slot: number): boolean {
    return this.#hasBothSides || this.#isInGroup(slot)
  }

  #isInGroup(slot: number): boolean {
    return (this.#group & (1 << slot)) !== 0
  }

  letsThrough(packet: Packet, receivers: Slots): boolean {
    const runner = this.#runner
    const { timing, budgets } = runner.setup
    // In lockstep, time stands still until every message has arrived or is lost.
    if (timing === 'lockstep' && budgets.losses.limit === 0) return true
    const envelope = envelopeOf(packet)
    const receiver = runner.recipients.of(envelope)
    const to = 1 << receiver
    if ((receivers & to) === 0 || !this.includes(receiver)) return false
    if (this.#isInGroup(receiver) !== this.#isInGroup(senderOf(packet))) return false
    if (this.#loss > 0 && this.#random.bernoulli(this.#loss)) return false
    if (this.#mutedKind === undefined || (this.#mutedAt & to) === 0) return true
    if (!this.#mutesByzantine && !runner.isCorrect(senderOf(packet))) return true
    return runner.setup.world.envelopes.kindOf(envelope) !== this.#mutedKind
  }

  /** Half of the nodes, with one copy of each twin on either side. */
  #drawHalf(): Slots {
    const { twins, world } = this.#runner.setup
    const correct = this.#random.shuffle(world.nodes.filter((node) => !twins.isTwin(node)))
    const copies = twins.withoutSides.map((node) => this.#random.pick([node, twins.secondOf(node)]))
    const half = [...correct.slice(0, correct.length >> 1), ...copies]
    return half.reduce((group, slot) => group | (1 << slot), 0)
  }

  #drawGroup({ firstDecider, locals }: Run, isPartition: boolean, maxFaulty: number): Slots {
    const random = this.#random
    const { twins, world } = this.#runner.setup
    // The others can only decide otherwise if they do not hear from the first node that has decided.
    const absent = firstDecider >= 0 && random.bernoulli(0.6) ? [firstDecider] : []
    if (isPartition) {
      const count = Math.min(1 + random.below(maxFaulty + 1), maxFaulty)
      while (absent.length < count) absent.push(random.pick(world.nodes))
      // A quorum that is too small fits into a smaller group.
      if (world.nodes.length > 3 && random.bernoulli(0.25)) absent.push(random.pick(world.nodes))
    }
    let group = (1 << locals.length) - 1
    for (const node of absent) group &= ~(1 << node) & ~(1 << twins.secondOf(node))
    for (const node of twins.withoutSides)
      if (random.bernoulli(0.85)) group &= ~(1 << random.pick([node, twins.secondOf(node)]))
    return group
  }
}
