import type { AnyNode } from '@quorate/protocol-api'
import { localEvent, propose } from '../node/local-event.ts'
import type { Configurations } from './configurations.ts'
import type { MembershipChanges } from './membership-changes.ts'
import { allSlots, RoundNetwork, type RoundStyle, type Slots } from './round-network.ts'
import type { RoundParts } from './round-parts.ts'

/**
 * Rounds in which a node acts with as few others as its own configuration requires: it gets elected, and then takes
 * requests and membership changes. The groups of other rounds are majorities of the whole cluster, so they always
 * overlap, and cannot show that the quorums of two configurations do not.
 */
export class QuorumRounds<N extends AnyNode> {
  readonly #parts: RoundParts<N>
  readonly #configurations: Configurations<N>
  readonly #changes: MembershipChanges<N>

  constructor(
    parts: RoundParts<N>,
    configurations: Configurations<N>,
    changes: MembershipChanges<N>,
  ) {
    this.#changes = changes
    this.#parts = parts
    this.#configurations = configurations
  }

  play(style: RoundStyle): void {
    const { random, moves, events } = this.#parts
    const { run } = moves
    const slots = [...run.locals.keys()]
    const leaders = slots.filter((slot) => this.#takesRequests(slot))
    const isNewLeader = leaders.length === 0 || random.bernoulli(0.6)
    const slot = random.pick(isNewLeader ? slots : leaders)
    if (isNewLeader) this.#elect(slot, style)
    const old = run.pending.length
    // A node that refuses writes, such as a controller, may still take changes.
    if (!this.#takesRequests(slot) && !this.#changes.submit(slot)) return
    for (let left = random.pick([0, 1, 1, 1, 2]); left > 0 && !run.isOver; left -= 1) {
      const isChanged = random.bernoulli(0.7) && this.#changes.submit(slot)
      if (!isChanged) events.submit(slot)
    }
    if (random.bernoulli(0.3)) return
    const group = this.#drawGroup(slot)
    if (run.pending.length === old && random.bernoulli(0.5)) events.timeOut(slot)
    this.#deliver(group, style, random.bernoulli(0.7) ? 0 : old)
  }

  /** A deposed leader needs several timeouts: it must first learn that it has been deposed. */
  #elect(slot: number, style: RoundStyle): void {
    const { random, moves, events } = this.#parts
    const { run } = moves
    const cost = run.cost
    const group = this.#drawGroup(slot)
    const stopsAtOnce = random.bernoulli(0.6)
    // A leader may have no timer that starts another election.
    if (random.bernoulli(0.2)) moves.crash(slot)
    let hasRefused = false
    const isElected = () => {
      const takes = this.#takesRequests(slot)
      hasRefused ||= !takes
      return takes && hasRefused
    }
    for (let left = random.pick([1, 3, 3]); left > 0 && !isElected(); left -= 1) {
      const old = run.pending.length
      if (!events.timeOut(slot)) break
      this.#deliver(group, style, old, stopsAtOnce ? isElected : undefined)
    }
    run.cost = Math.min(run.cost, cost + 1)
  }

  #takesRequests(slot: number): boolean {
    const { runner, events } = this.#parts
    return runner.setup.commands.length === 0 || !events.refuses(slot, localEvent(propose, 0))
  }

  #drawGroup(slot: number): Slots {
    const { random, moves } = this.#parts
    const draw = random.next()
    if (draw < 0.7) return this.#configurations.drawQuorum(moves.run, slot, random)
    return draw < 0.9 ? random.nextUint32() | (1 << slot) : allSlots
  }

  #deliver(group: Slots, style: RoundStyle, first: number, isDone?: () => boolean): void {
    const { runner, random, moves, deliveries, maxFaulty, maxPhases } = this.#parts
    const network = new RoundNetwork(runner, random, moves.run, style, maxFaulty, group)
    deliveries.inPhases(network, first, random.bernoulli(0.2) ? random.below(5) : maxPhases, isDone)
  }
}
