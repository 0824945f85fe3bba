import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateSpace } from '../states/state-space.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import { type Demands, FutureInterference, noDemands } from './future-interference.ts'

/**
 * Partial-order reduction with persistent sets (Godefroid, Partial-Order Methods for the Verification of
 * Concurrent Systems, 1996). Events of different nodes commute, so most interleavings lead to the same state.
 * It is often enough to explore the events of one node in a state, and to postpone all others.
 *
 * **Choosing the node.** Let T be all enabled events of node i, including deliveries to it, and losses and
 * duplications of messages to it. Two events are dependent if they happen to the same node, consume the same
 * bound or command, or are both visible (change the history). T is persistent if the other nodes can do
 * nothing before T that depends on T. That is, they use none of T's resources, and they send i no message
 * whose delivery is not already in T.
 *
 * **What the other nodes can do** is computed from the known steps (`FutureInterference`). A newly discovered
 * step may invalidate earlier choices. So once all states are expanded, every choice is reviewed, and if a
 * set is no longer persistent, the omitted events are explored. This repeats until a full review, and the
 * exploration that it causes, discover no new step. At the end every choice is valid for all known steps
 * (`ReducedExpansion`).
 *
 * Even for an unknown step, it is known which bound or command it would consume. That must be counted,
 * because the step may never be discovered once T has consumed the bound or command.
 *
 * **Soundness**, although not every step of the full graph is taken. Claim: for every state s of the reduced
 * graph, and every sequence w of events from s in the full graph, (1) the steps of w are known, and (2) the
 * reduced graph has a sequence from s that equals w, possibly extended, up to the order of independent
 * events. The proof is by induction on the length of w, and for equal lengths on the number of states found
 * after s:
 *
 * - If s is fully expanded: take the first event of w, and continue from its successor.
 * - If T was chosen: some t in T leads to a state s′ that was found after s. (This is the cycle proviso. If
 *   there is no such t, the search expands s fully; otherwise events could be postponed forever around a
 *   cycle.) Let p be the prefix of w before its first event of node i, or all of w if it has none. The events
 *   of p belong to other nodes, and t consumes nothing that they need. So each is still enabled after t, with
 *   the same step, and p is a sequence from s′. The claim holds for p and s′, since p is shorter than w, or
 *   s′ was found after s. So the steps of p are known and were considered, nothing in p depends on T, and p
 *   sends i no new message.
 * - If p is all of w, then t, followed by the sequence that the claim gives for p from s′, shows (2).
 *   Otherwise the next event u of w is in T, since i is unchanged and has no new message. u commutes with p.
 *   So take u first, and then the rest of w, which is shorter than w.
 *
 * **What is preserved**: every step that a node takes in any local state, the order of visible steps, and
 * every terminal state. So the search reaches all histories, all errors that protocols throw, and all
 * terminal states. Other states may be skipped, so an invariant over the nodes can be checked only if it is
 * `stable`: once violated, it stays violated.
 */
export class PartialOrder<N extends AnyNode> {
  readonly #future: FutureInterference<N>
  readonly #slotCount: number
  #hasLearned = false

  /** @throws UnsoundReduction if the reduction would not preserve the properties to check */
  constructor(setup: SearchSetup<N>) {
    checkPreserved(setup)
    this.#future = new FutureInterference(setup)
    this.#slotCount = setup.nodes.length
    for (const node of setup.nodes) {
      node.onNewStep = () => {
        this.#hasLearned = true
      }
    }
  }

  /** Begins a review of all earlier choices. */
  beginReview(): void {
    this.#hasLearned = false
  }

  /** Whether a new step was discovered since the last review began, which may invalidate earlier choices. */
  get hasLearned(): boolean {
    return this.#hasLearned
  }

  /** Whether the events of the node in `slot` are still a persistent set in this state, given all known steps. */
  isStillPersistent(space: StateSpace<N>, state: number, slot: number): boolean {
    this.#future.selectState(space, state)
    const demands = noDemands()
    this.#future.transitionsAt(slot, demands)
    return this.isPersistent(slot, demands)
  }

  /** The slot of the node with the smallest persistent set in this state, or undefined if no node has one. */
  choose(space: StateSpace<N>, state: number): number | undefined {
    this.#future.selectState(space, state)
    const candidates: { readonly slot: number; readonly count: number; demands: Demands }[] = []
    for (let slot = 0; slot < this.#slotCount; slot += 1) {
      const demands = noDemands()
      const count = this.#future.transitionsAt(slot, demands)
      if (count > 0) candidates.push({ slot, count, demands })
    }
    if (candidates.length < 2) return undefined
    candidates.sort((left, right) => left.count - right.count)
    return candidates.find(({ slot, demands }) => this.isPersistent(slot, demands))?.slot
  }

  /**
   * Whether the events of the node in `slot` are persistent: no other node can first conflict with them or
   * add one.
   */
  isPersistent(slot: number, demands: Demands): boolean {
    const others = this.#future.others(slot)
    return (
      !others.sendNewMessage &&
      (others.demands.budgets & demands.budgets) === 0 &&
      (others.demands.commands & demands.commands) === 0 &&
      !(others.demands.observed && demands.observed)
    )
  }
}

function checkPreserved<N extends AnyNode>(setup: SearchSetup<N>): void {
  const { invariants, settled, constraint, sometimes, symmetry, byzantine, bounds, timing } = setup
  const refuse = (what: string): never => {
    throw new UnsoundReduction(`partial-order reduction: ${what}`)
  }
  const momentary =
    invariants.find(({ stable }) => !stable) ?? settled[0] ?? setup.histories?.settled[0]
  if (momentary) {
    refuse(
      `'${momentary.property}' is a state invariant, and the reduction skips some states: check only history properties`,
    )
  }
  if (invariants.length > 0 && (bounds.crashes ?? 0) > 0) {
    refuse(`a crash undoes '${invariants[0]?.property}': check only history properties`)
  }
  if (sometimes.length > 0) {
    refuse(`'${sometimes[0]?.property}' may hold only in a skipped state`)
  }
  if (constraint || setup.histories?.mayExclude)
    refuse('a state constraint would cut off states that represent others')
  if (setup.roleFaults && (bounds.crashes ?? 0) > 0)
    refuse(
      'cannot be used with roles in a world with crashes, where one crash may rule out another',
    )
  if (setup.toleratedCrashes?.restrictsCrashes && (bounds.crashes ?? 0) > 1)
    refuse('cannot be used with brokenByFaulty and several crashes, where one may rule out another')
  if (setup.world.links.areOrdered) refuse('cannot be used with channels that keep their order')
  if (symmetry) refuse('cannot be combined with symmetry reduction')
  if (byzantine.anyHearsAtOnce)
    refuse('cannot be combined with Byzantine nodes that receive at once')
  if (timing === 'lockstep')
    refuse('cannot be used in lockstep, where time waits for every message')
}
