import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { tooManyFaultyVoters } from '@quorate/protocol-api/system-model/faulty-voters'
import { argumentOf } from '../node/local-event.ts'
import type { Configurations } from './configurations.ts'
import type { RoundParts } from './round-parts.ts'

/** A protocol refuses the changes that it does not support, so several are tried. */
const changeAttempts = 3

/** Draws the membership changes of the current run. */
export class MembershipChanges<N extends AnyNode> {
  readonly #parts: RoundParts<N>
  readonly #configurations: Configurations<N>

  constructor(parts: RoundParts<N>, configurations: Configurations<N>) {
    this.#parts = parts
    this.#configurations = configurations
  }

  /** The node gets a change that is drawn relative to its current members. Returns whether that has happened. */
  submit(slot: number): boolean {
    const { runner, random, moves, events, protocol } = this.#parts
    const { run } = moves
    const node = runner.node(slot)
    const local = node.node(run.locals[slot] as number)
    if (!protocol || !local || run.changes >= (runner.setup.bounds.membershipChanges ?? 0))
      return false
    const { learners = [] } = protocol.membershipOf?.(local) ?? {}
    const members = this.#configurations.drawMembers(run, slot, random)
    for (let attempt = 0; attempt < changeAttempts; attempt += 1) {
      const voters = this.#drawVoters(members, node.self)
      const hasTooManyTwins = tooManyFaultyVoters(protocol, [voters], runner.setup.byzantine.nodes)
      if (voters.length === 0 || hasTooManyTwins) continue
      const isLearner = (one: NodeId) =>
        !voters.includes(one) && random.bernoulli(learners.includes(one) ? 0.8 : 0.15)
      const others = runner.setup.world.nodes.filter(isLearner)
      const event = runner.extraRequests.change(run, protocol, voters, others)
      if (event === undefined || !runner.setup.world.serves(node.self, argumentOf(event)))
        return false
      // A node may do harm even while it refuses a change.
      const isWanted = !events.refuses(slot, event) || random.bernoulli(0.02)
      if (isWanted && moves.costly(slot, event)) return true
    }
    return false
  }

  /** Mostly one node is added or removed, which may be the leader. A protocol may also allow larger changes. */
  #drawVoters(members: readonly NodeId[], leader: NodeId): NodeId[] {
    const { random, runner } = this.#parts
    const { nodes } = runner.setup.world
    const toggled = (changed: readonly NodeId[]) =>
      nodes.filter((node) => members.includes(node) !== changed.includes(node))
    const outside = nodes.filter((node) => !members.includes(node))
    const draw = random.next()
    if (draw < 0.1 || members.length === 0) return toggled([leader])
    if (draw < 0.3) return nodes.filter(() => random.bernoulli(0.5))
    if (draw < 0.6 && outside.length > 0) return toggled([random.pick(outside)])
    if (draw < 0.7 && outside.length > 0)
      return toggled([random.pick(outside), random.pick(members)])
    return toggled([random.pick(members)])
  }
}
