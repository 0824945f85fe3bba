import type { Random } from '@quorate/primitives/random'
import { type AnyNode, maxOf, type Protocol } from '@quorate/protocol-api'
import type { Configurations } from './configurations.ts'
import { Deliveries } from './deliveries.ts'
import { LyingTwins } from './lying-twins.ts'
import { MembershipChanges } from './membership-changes.ts'
import { Moves } from './moves.ts'
import { fieldPathsOf, NodeAbstractions } from './node-abstractions.ts'
import { QuorumRounds } from './quorum-rounds.ts'
import { RoundEvents } from './round-events.ts'
import { RoundNetwork, type RoundStyle } from './round-network.ts'
import type { RoundParts } from './round-parts.ts'
import type { Run } from './run.ts'
import type { Runner } from './runner.ts'
import { ViewRounds } from './view-rounds.ts'
import type { Views } from './views.ts'

/** The share of rounds that take place within a quorum of one node's configuration, if nodes have any. */
const quorumShare = { withChanges: 0.85, otherwise: 0.4 }

/** The probability that old requests are repeated after a new one has been answered. */
const repeatShare = 0.8

/** What is known about a protocol's structure. */
export interface Structure<N extends AnyNode> {
  readonly protocol?: Protocol<N> | undefined
  /** Undefined if all quorums are majorities of the cluster. */
  readonly configurations?: Configurations<N> | undefined
  /** If set, each round is a whole view, with a schedule of its own. */
  readonly views?: Views<N> | undefined
}

/**
 * Continues runs in rounds. A round is one event, such as a timeout, a request or a crash, and then the
 * deliveries that follow from it within a group of nodes. Published counterexamples nearly all have this form,
 * and a few rounds reach states that lie dozens of independent random choices deep.
 */
export class Rounds<N extends AnyNode> {
  readonly #parts: RoundParts<N>
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #moves: Moves<N>
  readonly #events: RoundEvents<N>
  readonly #deliveries: Deliveries<N>
  readonly #states: NodeAbstractions<N>
  readonly #quorumRounds: QuorumRounds<N> | undefined
  readonly #changes: MembershipChanges<N> | undefined
  readonly #viewRounds: ViewRounds<N> | undefined
  readonly #slots: readonly number[]

  /** @param onMove is called after each move of the node in a slot */
  constructor(
    runner: Runner<N>,
    random: Random,
    { protocol, configurations, views }: Structure<N>,
    onMove: (run: Run, slot: number) => void,
  ) {
    const { setup } = runner
    this.#runner = runner
    this.#random = random
    this.#moves = new Moves(runner, random, onMove)
    this.#events = new RoundEvents(runner, random, this.#moves)
    const lying = new LyingTwins(runner, random, this.#moves)
    this.#deliveries = new Deliveries(runner, random, this.#moves, lying)
    this.#parts = {
      runner,
      random,
      moves: this.#moves,
      events: this.#events,
      deliveries: this.#deliveries,
      lying,
      protocol,
      maxFaulty: protocol?.resilience.maximumFaulty(setup.world.nodes.length) ?? 1,
      maxPhases: setup.timing === 'lockstep' ? Number.POSITIVE_INFINITY : 8,
    }
    this.#states = new NodeAbstractions(setup, fieldPathsOf(setup.nodeClass.state.fields), false)
    const changes = configurations && new MembershipChanges(this.#parts, configurations)
    // In lockstep, a round cannot leave nodes out.
    this.#quorumRounds =
      changes && setup.timing !== 'lockstep'
        ? new QuorumRounds(this.#parts, configurations, changes)
        : undefined
    this.#changes = setup.bounds.membershipChanges ? changes : undefined
    this.#viewRounds = views && new ViewRounds(this.#parts, views)
    this.#slots = setup.nodes.map((_, slot) => slot)
  }

  /** @param afterRound is called after each round */
  continue(run: Run, rounds: number, style: RoundStyle, afterRound: (run: Run) => void): void {
    const runner = this.#runner
    const random = this.#random
    let network: RoundNetwork<N> | undefined
    const share = quorumShare[runner.setup.bounds.membershipChanges ? 'withChanges' : 'otherwise']
    this.#moves.run = run
    for (let round = 0; round < rounds && !run.isOver && !runner.haveAllDecided(run); round += 1) {
      if (!network || !random.bernoulli(style.sameGroup)) {
        network = new RoundNetwork(runner, random, run, style, this.#parts.maxFaulty)
        this.#events.drawPreferredTimer()
        this.#parts.lying.draw()
      }
      const { decision, answered } = run
      let isStuck = false
      const isDiskSlow = runner.setup.world.disk === 'asynchronous' && random.bernoulli(0.2)
      if (isDiskSlow) this.#moves.slowDisk = this.#drawSlot(network)
      if (this.#quorumRounds && random.bernoulli(share)) this.#quorumRounds.play(style)
      else if (this.#viewRounds) isStuck = !this.#viewRounds.play()
      else this.#play(run, network, style)
      this.#whileDiskIsBusy(run, network)
      this.#moves.finishSlowDisk()
      this.#deliveries.endRound()
      // A view that cannot end is mostly a dead end.
      if (!isStuck) afterRound(run)
      if (run.answered !== answered && answered !== 0) this.#repeatRequest(run, afterRound)
      if (run.decision !== decision) network = undefined
    }
  }

  /**
   * A node gets a request that was answered before, and then an old message that it accepts again because of that. The
   * worst moment is right after another request was answered, since the old message knows nothing of that one.
   */
  #repeatRequest(run: Run, afterRound: (run: Run) => void): void {
    const runner = this.#runner
    const random = this.#random
    if (!runner.setup.bounds.repeats || run.isOver || !random.bernoulli(repeatShare)) return
    runner.countSteps(run.depth >> 3)
    const latest = run.moves().findLast(({ outcome }) => outcome.replies.length > 0)?.slot
    // A node that remembers the request answers it at once, so it cannot confuse the two attempts.
    const repeats = random
      .shuffle(runner.extraRequests.repeats(run))
      .filter(({ slot, event }) => slot !== latest && this.#events.startsWork(slot, event))
    for (const { slot, event } of repeats) {
      if (random.bernoulli(0.8)) this.#events.submitLike(slot, event)
      // The moves since then may have used up the bound, or overtaken the request.
      if (!runner.extraRequests.repeats(run).some((one) => one.event === event)) continue
      const before = run.locals[slot] as number
      if (this.#moves.costly(slot, event)) this.#deliveries.acceptedAgain(slot, before)
    }
    this.#deliveries.endRound()
    afterRound(run)
  }

  #play(run: Run, network: RoundNetwork<N>, { joint, halt, cut, open }: RoundStyle): void {
    const random = this.#random
    const old = run.pending.length
    const hasBegun = random.bernoulli(joint)
      ? this.#timeOutTogether(network)
      : this.#oneEvent(network)
    if (hasBegun && random.bernoulli(halt)) return
    const phases = random.bernoulli(cut) ? random.below(5) : this.#parts.maxPhases
    this.#deliveries.inPhases(network, !hasBegun || random.bernoulli(open) ? 0 : old, phases)
  }

  /** A write may take longer than a timeout, so a retransmission or a duplicate can overtake it. */
  #whileDiskIsBusy(run: Run, network: RoundNetwork<N>): void {
    const random = this.#random
    while (!run.isOver && this.#moves.isDiskBusy && random.bernoulli(0.6)) {
      const old = run.pending.length
      if (random.bernoulli(0.5) ? this.#deliveries.duplicate() : this.#oneEvent(network))
        this.#deliveries.inPhases(network, old, this.#parts.maxPhases)
    }
  }

  /** The group's timers fire, and some of its nodes get requests. All that costs as much as one event. */
  #timeOutTogether(network: RoundNetwork<N>): boolean {
    const random = this.#random
    const { run } = this.#moves
    const { cost, depth } = run
    const members = this.#slots.filter((slot) => network.includes(slot))
    const fired = members.filter((slot) => this.#events.timeOut(slot))
    if (random.bernoulli(0.8)) this.#catchUp(fired)
    const askedShare = random.pick([0, 0, 0, 0.5, 0.5, 1])
    for (const slot of members) if (random.bernoulli(askedShare)) this.#events.submit(slot)
    run.cost = Math.min(run.cost, cost + 1)
    return run.depth > depth
  }

  /** The nodes that are behind time out again. The highest number in a node's state is taken as its view. */
  #catchUp(slots: readonly number[]): void {
    const viewAt = (slot: number) => maxOf(this.#states.at(this.#moves.run, slot).numbers, 0)
    const latest = maxOf(slots.map(viewAt), 0)
    for (const slot of slots) {
      for (let tries = 0; tries < 4 && viewAt(slot) < latest; tries += 1) {
        const before = viewAt(slot)
        if (!this.#events.timeOut(slot) || (tries > 0 && viewAt(slot) === before)) break
      }
    }
  }

  #oneEvent(network: RoundNetwork<N>): boolean {
    for (let attempt = 0; attempt < 4 && !this.#moves.run.isOver; attempt += 1)
      if (this.#tryEvent(network, this.#drawSlot(network))) return true
    return false
  }

  #tryEvent(network: RoundNetwork<N>, slot: number): boolean {
    const draw = this.#random.next()
    if (draw < 0.22) return this.#events.timeOut(slot)
    const { twins, commands } = this.#runner.setup
    if (draw < 0.3 && twins.count > 0 && commands.length > 0) return this.#submitEverywhere(network)
    if (draw < 0.42) return this.#submitInGroup(network, slot)
    if (draw < 0.62) return this.#moves.crash(slot) || this.#parts.lying.unprompted(network)
    if (draw < 0.95) return this.#deliveries.late()
    return this.#repeatAny() || this.#deliveries.duplicate()
  }

  /** Any answered request arrives again, whatever its node then does. */
  #repeatAny(): boolean {
    const { run } = this.#moves
    const mayRepeat = run.answered !== 0 && this.#runner.setup.bounds.repeats
    if (!mayRepeat || !this.#random.bernoulli(0.5)) return false
    const repeats = this.#runner.extraRequests.repeats(run)
    const repeat = repeats.length > 0 ? this.#random.pick(repeats) : undefined
    return repeat !== undefined && this.#moves.costly(repeat.slot, repeat.event)
  }

  /** The node that moved last is more likely, since several events at one node make it differ from the others. */
  #drawSlot(network: RoundNetwork<N>): number {
    const last = this.#moves.run.last?.slot
    if (last !== undefined && this.#random.bernoulli(0.35)) return last
    const slot = this.#random.pick(this.#slots)
    return network.includes(slot) ? slot : this.#random.pick(this.#slots)
  }

  /** Only the leader may take a request, so the client asks one node after the other. */
  #submitInGroup(network: RoundNetwork<N>, first: number): boolean {
    const { length } = this.#slots
    const changes = this.#changes && this.#random.bernoulli(0.5) ? this.#changes : undefined
    return this.#slots.some((i) => {
      const slot = (first + i) % length
      return (i === 0 || network.includes(slot)) && (changes ?? this.#events).submit(slot)
    })
  }

  /** Where nodes may be Byzantine, a client sends its request to all of them. */
  #submitEverywhere(network: RoundNetwork<N>): boolean {
    const { run } = this.#moves
    const { cost, depth } = run
    const client = this.#random.pick(this.#runner.setup.world.commands).request.client
    for (const slot of this.#slots) if (network.includes(slot)) this.#events.submit(slot, client)
    run.cost = Math.min(run.cost, cost + 1)
    return run.depth > depth
  }
}
