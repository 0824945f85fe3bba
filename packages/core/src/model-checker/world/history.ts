import type { NodeId, RequestId } from '../../model/identity.ts'
import type { Output, Reply } from '../../model/output.ts'
import { mix } from '../../model/schema/hash.ts'
import type { Renaming } from '../../model/schema/rename.ts'
import type { SharedWorld } from '../node/shared-world.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import { type Identity, ValueTable } from '../node/value-table.ts'
import { UnsoundReduction } from './unsound-reduction.ts'

/** A message, who sent it, and to whom. */
export interface Envelope {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: unknown
}

/** What a history can see of a step of one node. */
export interface Observation {
  readonly node: NodeId
  /** The message that the step delivered, if it delivered one. */
  readonly received: Envelope | undefined
  /** The client's request that the step handed to the node, if any. */
  readonly invoked?: RequestId | undefined
  /** The messages that left the node. Their order means nothing. */
  readonly sent: readonly Envelope[]
  readonly outputs: readonly Output[]
  readonly replies: readonly Reply[]
}

/**
 * A record of the run that is part of the state: what was decided, answered, called. No node reads it, so
 * it does not change what can happen. With it, a property of a whole run becomes a property of a state (a
 * history variable: Abadi and Lamport, The Existence of Refinement Mappings, 1991).
 *
 * Histories are values: they never change.
 */
export interface HistoryVariable<H> {
  readonly initial: H
  /** Whether a step may change any history. `after` sees no other steps. */
  observes(step: Observation): boolean
  /** The history after the step. A pure function. */
  after(history: H, step: Observation): H
  readonly identity: Identity<H>
  /**
   * True if the order of steps of different nodes does not matter: every order leads to the same history,
   * or every order leads to one that is broken. Then partial order reduction can leave out more orders.
   */
  readonly unordered?: boolean
  /** The history after the nodes are renumbered. Needed where nodes are interchangeable. */
  rename?(history: H, renaming: Renaming): H
  /** What must hold of the history in every state. */
  readonly always: readonly HistoryInvariant<H>[]
  /** What must hold of it in every state in which no message and no disk can change anything. */
  readonly settled?: readonly HistoryInvariant<H>[]
}

export interface HistoryInvariant<H> {
  readonly property: string
  /** The nodes in conflict and one sentence; undefined if the invariant holds. */
  broken(history: H): { readonly nodes: readonly NodeId[]; readonly message: string } | undefined
}

/** Two history variables as one. */
export function bothHistories<A, B>(
  first: HistoryVariable<A>,
  second: HistoryVariable<B>,
): HistoryVariable<readonly [A, B]> {
  const renames = first.rename && second.rename && ([first.rename, second.rename] as const)
  return {
    initial: [first.initial, second.initial],
    observes: (step) => first.observes(step) || second.observes(step),
    after: ([a, b], step) => [
      first.observes(step) ? first.after(a, step) : a,
      second.observes(step) ? second.after(b, step) : b,
    ],
    identity: {
      hash: ([a, b]) => mix(first.identity.hash(a), second.identity.hash(b)),
      equal: (left, right) =>
        first.identity.equal(left[0], right[0]) && second.identity.equal(left[1], right[1]),
    },
    unordered: Boolean(first.unordered && second.unordered),
    ...(renames && {
      rename: ([a, b], renaming) => [renames[0](a, renaming), renames[1](b, renaming)],
    }),
    always: ofBoth(first.always, second.always),
    settled: ofBoth(first.settled, second.settled),
  }
}

function ofBoth<A, B>(
  first: readonly HistoryInvariant<A>[] = [],
  second: readonly HistoryInvariant<B>[] = [],
): HistoryInvariant<readonly [A, B]>[] {
  type Both = readonly [A, B]
  return [
    ...first.map(({ property, broken }) => ({ property, broken: ([a]: Both) => broken(a) })),
    ...second.map(({ property, broken }) => ({ property, broken: ([, b]: Both) => broken(b) })),
  ]
}

/** The histories seen, each known by its place, and how steps lead from one to the next. Each is computed once. */
export class Histories<H> {
  /** Called whenever the history after a step is computed for the first time. */
  onNewTransition: ((history: number, outcome: StepOutcome, next: number) => void) | undefined =
    undefined
  readonly #variable: HistoryVariable<H>
  readonly #world: SharedWorld
  readonly #table: ValueTable<H>
  /** By the number of an outcome: the place of the next history, by the place of the one before. Null if the outcome changes no history. */
  readonly #steps: (Map<number, number> | null | undefined)[] = []

  constructor(variable: HistoryVariable<H>, world: SharedWorld) {
    this.#variable = variable
    this.#world = world
    this.#table = new ValueTable(variable.identity)
    this.#table.place(variable.initial)
  }

  get always(): readonly HistoryInvariant<H>[] {
    return this.#variable.always
  }

  get settled(): readonly HistoryInvariant<H>[] {
    return this.#variable.settled ?? []
  }

  get unordered(): boolean {
    return this.#variable.unordered ?? false
  }

  get count(): number {
    return this.#table.count
  }

  at(place: number): H {
    return this.#table.at(place)
  }

  /**
   * The place of the history after a step.
   * @param envelope the place of what was delivered; below zero if nothing was
   */
  after(history: number, node: NodeId, envelope: number, outcome: StepOutcome): number {
    const known = this.#transitions(node, envelope, outcome)
    if (known === null) return history
    let next = known.get(history)
    if (next === undefined) {
      const observation = this.#observation(node, envelope, outcome)
      next = this.#table.place(this.#variable.after(this.at(history), observation))
      known.set(history, next)
      this.onNewTransition?.(history, outcome, next)
    }
    return next
  }

  /** Whether a step may change any history. */
  leavesTrace(node: NodeId, envelope: number, outcome: StepOutcome): boolean {
    return this.#transitions(node, envelope, outcome) !== null
  }

  /**
   * The place of the same history after the nodes are renumbered.
   * @throws UnsoundReduction where histories cannot be renamed, or become others when renamed and back again
   */
  renamed(history: number, renaming: Renaming): number {
    const { rename, identity } = this.#variable
    if (!rename)
      throw new UnsoundReduction('symmetry: this history does not say how to rename nodes')
    const image = rename(this.at(history), renaming)
    const inverse = renaming.map((_, node) => renaming.indexOf(node))
    if (!identity.equal(rename(image, inverse), this.at(history))) {
      throw new UnsoundReduction(
        'symmetry: this history is another once nodes are renamed and back again',
      )
    }
    return this.#table.place(image)
  }

  #transitions(node: NodeId, envelope: number, outcome: StepOutcome): Map<number, number> | null {
    let known = this.#steps[outcome.number]
    if (known === undefined) {
      known = this.#variable.observes(this.#observation(node, envelope, outcome)) ? new Map() : null
      this.#steps[outcome.number] = known
    }
    return known
  }

  #observation(node: NodeId, envelope: number, outcome: StepOutcome): Observation {
    const { invoked, sent, outputs, replies } = outcome
    return {
      node,
      received: envelope < 0 ? undefined : this.#envelope(envelope),
      invoked,
      sent: sent.map((place) => this.#envelope(place)),
      outputs,
      replies,
    }
  }

  #envelope(place: number): Envelope {
    const { envelopes } = this.#world
    return {
      from: envelopes.from(place),
      to: envelopes.to(place),
      message: envelopes.message(place),
    }
  }
}
