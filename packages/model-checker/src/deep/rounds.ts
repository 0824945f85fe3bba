import type { Random } from '@quorate/primitives/random'
import { type AnyNode, finish, maxOf, mix } from '@quorate/protocol-api'
import { argumentOf, kindOf, type LocalEvent, localEvent, propose } from '../node/local-event.ts'
import { Configurations, hasConfigurations } from './configurations.ts'
import { Deliveries } from './deliveries.ts'
import { Moves } from './moves.ts'
import { fieldPathsOf, NodeAbstractions } from './node-abstractions.ts'
import { RoundNetwork, type RoundStyle } from './round-network.ts'
import type { Run } from './run.ts'
import type { Runner } from './runner.ts'

/** The share of rounds that take place within a quorum of one node's configuration, if nodes have any. */
const quorumShare = 0.4

/**
 * Continues runs in rounds. A round is one event, such as a timeout, a request or a crash, and then the
 * deliveries that follow from it within a group of nodes. Published counterexamples nearly all have this form,
 * and a few rounds reach states that lie dozens of independent random choices deep.
 */
export class Rounds<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #moves: Moves<N>
  readonly #deliveries: Deliveries<N>
  readonly #states: NodeAbstractions<N>
  /** Undefined if the nodes store none, or if a round cannot leave nodes out. */
  readonly #configurations: Configurations<N> | undefined
  readonly #slots: readonly number[]
  readonly #maxFaulty: number
  /** Some protocols never go quiet. */
  readonly #maxPhases: number
  /** Determines which timer a node prefers, so that all nodes fire the same one. */
  #timerSalt = 0

  /** @param onMove is called after each move of the node in a slot */
  constructor(
    runner: Runner<N>,
    random: Random,
    maxFaulty: number,
    onMove: (run: Run, slot: number) => void,
  ) {
    const { setup } = runner
    this.#runner = runner
    this.#random = random
    this.#moves = new Moves(runner, random, onMove)
    this.#deliveries = new Deliveries(runner, random, this.#moves)
    this.#states = new NodeAbstractions(setup, fieldPathsOf(setup.nodeClass.state.fields), false)
    const mayUseQuorums = setup.timing !== 'lockstep' && setup.byzantine.nodes.length === 0
    this.#configurations =
      mayUseQuorums && hasConfigurations(setup.nodeClass) ? new Configurations(setup) : undefined
    this.#slots = setup.nodes.map((_, slot) => slot)
    this.#maxFaulty = maxFaulty
    this.#maxPhases = setup.timing === 'lockstep' ? Number.POSITIVE_INFINITY : 8
  }

  /** @param afterRound is called after each round */
  continue(run: Run, rounds: number, style: RoundStyle, afterRound: (run: Run) => void): void {
    const runner = this.#runner
    const random = this.#random
    let network: RoundNetwork<N> | undefined
    this.#moves.run = run
    for (let round = 0; round < rounds && !run.isOver && !runner.haveAllDecided(run); round += 1) {
      if (!network || !random.bernoulli(style.sameGroup)) {
        network = new RoundNetwork(runner, random, run, style, this.#maxFaulty)
        this.#timerSalt = random.nextUint32()
        this.#deliveries.drawLying()
      }
      const { decision } = run
      const isDiskSlow = runner.setup.world.disk === 'asynchronous' && random.bernoulli(0.2)
      if (isDiskSlow) this.#moves.slowDisk = this.#drawSlot(network)
      if (!this.#playInQuorum(run, style)) this.#play(run, network, style)
      this.#whileDiskIsBusy(run, network)
      this.#moves.finishSlowDisk()
      this.#deliveries.endRound()
      afterRound(run)
      if (run.decision !== decision) network = undefined
    }
  }

  /**
   * A node makes a decision with as few others as its own configuration requires. The groups of other rounds are
   * majorities of the whole cluster, so they always overlap, and cannot show that two configurations' quorums do not.
   * Returns whether this round is of that kind.
   */
  #playInQuorum(run: Run, style: RoundStyle): boolean {
    const random = this.#random
    if (!this.#configurations || !random.bernoulli(quorumShare)) return false
    const slot = random.pick(this.#slots)
    const quorum = this.#configurations.drawQuorum(run, slot, random)
    if (quorum === undefined) return false
    const network = new RoundNetwork(this.#runner, random, run, style, this.#maxFaulty, quorum)
    const old = run.pending.length
    const event = random.pick(['restart', 'timeout', 'timeout', 'request'])
    // A leader may have no timer that starts another election.
    if (event === 'restart') this.#moves.crash(slot)
    if (event !== 'request' || !this.#submit(slot)) this.#timeOut(slot)
    const phases = random.bernoulli(0.3) ? random.below(5) : this.#maxPhases
    this.#deliveries.inPhases(network, old, phases)
    return true
  }

  #play(run: Run, network: RoundNetwork<N>, { joint, halt, cut, open }: RoundStyle): void {
    const random = this.#random
    const old = run.pending.length
    const hasBegun = random.bernoulli(joint)
      ? this.#timeOutTogether(network)
      : this.#oneEvent(network)
    if (hasBegun && random.bernoulli(halt)) return
    const phases = random.bernoulli(cut) ? random.below(5) : this.#maxPhases
    this.#deliveries.inPhases(network, !hasBegun || random.bernoulli(open) ? 0 : old, phases)
  }

  /** A write may take longer than a timeout, so a retransmission or a duplicate can overtake it. */
  #whileDiskIsBusy(run: Run, network: RoundNetwork<N>): void {
    const random = this.#random
    while (!run.isOver && this.#moves.isDiskBusy && random.bernoulli(0.6)) {
      const old = run.pending.length
      if (random.bernoulli(0.5) ? this.#deliveries.duplicate() : this.#oneEvent(network))
        this.#deliveries.inPhases(network, old, this.#maxPhases)
    }
  }

  /** The group's timers fire, and some of its nodes get requests. All that costs as much as one event. */
  #timeOutTogether(network: RoundNetwork<N>): boolean {
    const random = this.#random
    const { run } = this.#moves
    const { cost, depth } = run
    const members = this.#slots.filter((slot) => network.includes(slot))
    const fired = members.filter((slot) => this.#timeOut(slot))
    if (random.bernoulli(0.8)) this.#catchUp(fired)
    const askedShare = random.pick([0, 0, 0, 0.5, 0.5, 1])
    for (const slot of members) if (random.bernoulli(askedShare)) this.#submit(slot)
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
        if (!this.#timeOut(slot) || (tries > 0 && viewAt(slot) === before)) break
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
    if (draw < 0.22) return this.#timeOut(slot)
    const { twins, commands } = this.#runner.setup
    if (draw < 0.3 && twins.count > 0 && commands.length > 0) return this.#submitEverywhere(network)
    if (draw < 0.42) return this.#submitInGroup(network, slot)
    if (draw < 0.62) return this.#moves.crash(slot) || this.#deliveries.unprompted(network)
    return draw < 0.95 ? this.#deliveries.late() : this.#deliveries.duplicate()
  }

  /** The node that moved last is more likely, since several events at one node make it differ from the others. */
  #drawSlot(network: RoundNetwork<N>): number {
    const last = this.#moves.run.last?.slot
    if (last !== undefined && this.#random.bernoulli(0.35)) return last
    const slot = this.#random.pick(this.#slots)
    return network.includes(slot) ? slot : this.#random.pick(this.#slots)
  }

  /** A timer fires or a block is found. An opening may also have left the node down. */
  #timeOut(slot: number): boolean {
    const salt = this.#random.bernoulli(0.9) ? this.#timerSalt : this.#random.nextUint32()
    const rankOf = (event: LocalEvent) => finish(mix(salt, event))
    return this.#runner
      .ownEvents(this.#moves.run, slot)
      .filter((event) => kindOf(event) !== 'crash' && kindOf(event) !== 'sync')
      .sort((left, right) => rankOf(left) - rankOf(right))
      .some((event) => this.#moves.costly(slot, event))
  }

  /** Only the leader may take a request, so the client asks one node after the other. */
  #submitInGroup(network: RoundNetwork<N>, first: number): boolean {
    const { length } = this.#slots
    return this.#slots.some((i) => {
      const slot = (first + i) % length
      return (i === 0 || network.includes(slot)) && this.#submit(slot)
    })
  }

  /** Where nodes may be Byzantine, a client sends its request to all of them. */
  #submitEverywhere(network: RoundNetwork<N>): boolean {
    const { run } = this.#moves
    const { cost, depth } = run
    const client = this.#random.pick(this.#runner.setup.world.commands).request.client
    for (const slot of this.#slots) if (network.includes(slot)) this.#submit(slot, client)
    run.cost = Math.min(run.cost, cost + 1)
    return run.depth > depth
  }

  #submit(slot: number, client?: number): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    const { commands } = runner.setup.world
    const open: number[] = []
    for (let i = 0; i < commands.length; i += 1) {
      const isOfClient = client === undefined || commands[i]?.request.client === client
      if (isOfClient && runner.maySubmit(run, i, slot)) open.push(i)
    }
    if (open.length === 0 || (runner.setup.clients && this.#random.bernoulli(0.5)))
      return this.#submitChosen(slot)
    // Requests of one kind are interchangeable, so the first one is preferred.
    const command = this.#random.bernoulli(0.4) ? (open[0] as number) : this.#random.pick(open)
    return this.#moves.costly(slot, localEvent(propose, command))
  }

  /** Clients mostly wait for their replies, and mostly ask a node that takes the request. */
  #submitChosen(slot: number): boolean {
    const runner = this.#runner
    const random = this.#random
    const { run } = this.#moves
    const { clients } = runner.setup
    if (!clients || !runner.node(slot).isUp(run.locals[slot] as number)) return false
    const mayGiveUp = random.bernoulli(0.3)
    const open = clients
      .enabled(run.history)
      .filter(
        ({ event, givesUp }) =>
          (mayGiveUp || !givesUp) && runner.maySubmit(run, argumentOf(event), slot),
      )
    if (open.length === 0) return false
    const { event } = random.pick(open)
    const [first] = runner.outcomes(run, slot, event)
    const isRefused =
      first?.sent.length === 0 && first.replies.some(({ outcome }) => outcome.kind === 'refused')
    return !(isRefused && random.bernoulli(0.9)) && this.#moves.costly(slot, event)
  }
}
