import type { AnyNode } from '../../model/machine.ts'
import type { Setting } from '../setup/setting.ts'
import type { StateSpace } from '../states/state-space.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import { type Demands, FutureInterference, noDemands } from './future-interference.ts'

/**
 * Partial order reduction. Events of different nodes commute, so most orders of events lead to the same.
 * In a state it is often enough to explore the events of one node, and to leave the events of all others
 * for later (a persistent set: Godefroid, Partial-Order Methods for the Verification of Concurrent
 * Systems, 1996).
 *
 * **Which node.** Let T be all events that can happen to node i now, including deliveries to it, and
 * losses and duplications of messages to it. Two events depend on each other if they happen to the same
 * node, use up the same bound or the same command, or both leave a trace in the history. T is enough if
 * the other nodes can do nothing before T that depends on T. That means: they do not demand what T
 * demands, and they do not send i a message whose delivery is not in T already.
 *
 * **What the others can do** is computed from the steps that are known (`FutureInterference`). When a
 * node takes a step that was not known, earlier choices may have been wrong. So once all states are
 * expanded, every choice is reviewed, and where it is not enough any more, what it left out is explored.
 * This is repeated until a whole review, and the exploring that it caused, have shown no new step. In the
 * end every choice is right by all steps that are known (`ReducedExpansion`). Of a step that is not known
 * one thing is known all the same: which bound or command it would use up. That must count, because the
 * step may never become known once T has used the bound or the command up.
 *
 * **Why that is enough**, though not every step of the full graph was taken. Claim: for every state s of
 * the reduced graph, and every sequence w of events from s in the full graph, (1) the steps of w are
 * known, and (2) the reduced graph has a sequence from s that is w, perhaps with more events after it, up
 * to the order of independent events. The proof is by induction on the length of w, and for the same
 * length on how many states were found after s:
 *
 * - If all events of s are explored: take the first event of w, and go on from the state that it leads to.
 * - If T was chosen: some t in T leads to a state s′ that was found after s. (The search makes sure of
 *   that. Where there is no such t, it explores all events of s. Otherwise events could be put off for
 *   ever, round a cycle.) Let p be the part of w before its first event of node i, or all of w if it has
 *   none. The events of p are of other nodes, and t uses up nothing that they need. So each is possible
 *   after t too, by the same step, and p is a sequence from s′. The claim holds for p and s′, since p is
 *   shorter than w, or s′ was found after s. So the steps of p are known and were considered, nothing in
 *   p depends on T, and no message in p is news to i.
 *   If p is all of w, then t, followed by the sequence that the claim gives for p from s′, shows (2).
 *   If not, the next event u of w is in T, since i is unchanged and got no news. u commutes with p. So
 *   take u first, and then the rest of w, which is shorter than w.
 *
 * **What is preserved**: every step that a node takes in any of its own states; the order of steps that
 * leave a trace in the history; every state in which nothing can happen any more. So all histories, all
 * errors that protocols throw and all ends are reached. Other states are left out. So an invariant of the
 * nodes can be decided only if it is `stable`: once broken, it stays broken.
 */
export class PartialOrder<N extends AnyNode> {
  readonly #future: FutureInterference<N>
  readonly #places: number
  #hasLearned = false

  /** @throws UnsoundReduction where the reduction would not preserve what is asked for */
  constructor(setting: Setting<N>) {
    checkPreserved(setting)
    this.#future = new FutureInterference(setting)
    this.#places = setting.nodes.length
    for (const node of setting.nodes) {
      node.onNewStep = () => {
        this.#hasLearned = true
      }
    }
  }

  /** Begins a review of all earlier choices. */
  beginReview(): void {
    this.#hasLearned = false
  }

  /** Whether a new step was taken since the latest review began. Then earlier choices may be wrong. */
  get hasLearned(): boolean {
    return this.#hasLearned
  }

  /** Whether the events of the node at `place`, which were enough in a state, still are by all that is known now. */
  isStillEnough({ states }: StateSpace<N>, state: number, place: number): boolean {
    this.#future.lookAt(states.wordsOf(state), states.start(state), states.stop(state))
    const demands = noDemands()
    this.#future.transitionsAt(place, demands)
    return this.isEnough(place, demands)
  }

  /** The place of a node whose events are enough in a state: one with the fewest. Undefined if there is none. */
  choose({ states }: StateSpace<N>, state: number): number | undefined {
    this.#future.lookAt(states.wordsOf(state), states.start(state), states.stop(state))
    const candidates: { readonly place: number; readonly count: number; demands: Demands }[] = []
    for (let place = 0; place < this.#places; place += 1) {
      const demands = noDemands()
      const count = this.#future.transitionsAt(place, demands)
      if (count > 0) candidates.push({ place, count, demands })
    }
    if (candidates.length < 2) return undefined
    candidates.sort((left, right) => left.count - right.count)
    return candidates.find(({ place, demands }) => this.isEnough(place, demands))?.place
  }

  /** Whether the others can do nothing first that depends on the events of the node at `place`, or gives it a new one. */
  isEnough(place: number, demands: Demands): boolean {
    const others = this.#future.others(place)
    return (
      !others.sendNews &&
      (others.demands.budgets & demands.budgets) === 0 &&
      (others.demands.commands & demands.commands) === 0 &&
      !(others.demands.observed && demands.observed)
    )
  }
}

function checkPreserved<N extends AnyNode>(setting: Setting<N>): void {
  const { invariants, settled, constraint, sometimes, symmetry, liars, bounds, timing } = setting
  const refuse = (what: string): never => {
    throw new UnsoundReduction(`partial-order reduction: ${what}`)
  }
  const momentary =
    invariants.find(({ stable }) => !stable) ?? settled[0] ?? setting.histories?.settled[0]
  if (momentary) {
    refuse(
      `'${momentary.property}' is about single moments, of which it leaves some out: ask for properties of a history`,
    )
  }
  if (invariants.length > 0 && (bounds.crashes ?? 0) > 0) {
    refuse(`a crash undoes '${invariants[0]?.property}': ask for properties of a history`)
  }
  if (sometimes.length > 0) {
    refuse(`'${sometimes[0]?.property}' may hold only in a state that it leaves out`)
  }
  if (constraint) refuse('a constraint would cut off states that stand for others')
  if (symmetry) refuse('not together with symmetry')
  if (liars.anyHearsAtOnce) refuse('not together with liars that hear at once')
  if (timing === 'lockstep') refuse('not in lockstep, where time waits for every message')
}
