import type { Micros, NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Output, Reply } from '@quorate/protocol-api/contract/output'
import { mix } from '@quorate/protocol-api/contract/schema/hash'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import { compareExamined, type Examined } from '@quorate/protocol-api/contract/verdict'
import type { ExploredNode } from '../node/explored-node.ts'
import type { SharedWorld } from '../node/shared-world.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import { type Identity, ValueTable } from '../node/value-table.ts'
import { PairTable } from '../tables/pair-table.ts'
import { withRoom } from '../tables/with-room.ts'
import { UnsoundReduction } from './unsound-reduction.ts'

/** A message with its sender and recipient. */
export interface Envelope {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: unknown
}

/** The part of a node's step that a history can observe. */
export interface Observation {
  readonly node: NodeId
  /** The message that the step delivered, if it delivered one. */
  readonly received: Envelope | undefined
  /** The client's request that the step handed to the node, if any. */
  readonly invoked?: RequestId | undefined
  /** Whether the step is a crash. */
  readonly isCrash?: boolean
  /** @internal Whether the step is a start or a restart. */
  readonly isStart?: boolean
  /** @internal The command of the request that is `invoked`. */
  readonly command?: unknown
  /** @internal Reads the node's clock after the step. */
  readonly clockMicros?: () => Micros
  /** @internal Set unless the nodes run a `CommandList`, whose results are known. */
  readonly hasOwnApplication?: boolean
  /** @internal Returns the fields of a correct node after the step. */
  readonly stateAfter?: () => AnyNode | undefined
  /** The messages that the node sent, in no particular order. */
  readonly sent: readonly Envelope[]
  readonly outputs: readonly Output[]
  readonly replies: readonly Reply[]
}

/**
 * A record of the run that is part of the state: decisions, invocations, responses. No node reads it, so it
 * does not change the behaviour. It turns a property of a whole run into a property of a state (Abadi and
 * Lamport, The Existence of Refinement Mappings, 1991). Histories are immutable values.
 */
export interface HistoryVariable<H> {
  readonly initial: H
  /** Whether a step may change any history. `after` sees no other steps. */
  observes(step: Observation): boolean
  /** The history after the step. A pure function. */
  after(history: H, step: Observation): H
  readonly identity: Identity<H>
  /**
   * True if the order of steps of different nodes does not matter: either every order gives the same history,
   * or every order gives a violation. Partial-order reduction can then skip more interleavings.
   */
  readonly unordered?: boolean
  /** The history after the nodes are renumbered. Required for symmetry reduction. */
  rename?(history: H, renaming: Renaming): H
  /** Whether the run has broken an assumption. Its last state is then neither checked nor expanded. */
  isExcluded?(history: H): boolean
  /** Invariants of the history, checked in every state. */
  readonly always: readonly HistoryInvariant<H>[]
  /** Invariants of the history, checked in quiescent states. */
  readonly settled?: readonly HistoryInvariant<H>[]
}

export interface HistoryInvariant<H> {
  readonly property: string
  /** Returns the nodes involved and a one-sentence message, or undefined if the invariant holds. */
  broken(history: H): { readonly nodes: readonly NodeId[]; readonly message: string } | undefined
  /** What the invariant has examined in this history. */
  examined?(history: H): Examined
}

/** By property: the most that it has examined in any one run. */
export interface ExaminedProperties {
  readonly [property: string]: Examined
}

/** The result does not depend on the order of the entries. */
export function maxExamined(entries: readonly (readonly [string, Examined])[]): ExaminedProperties {
  const ascending = entries.toSorted(
    ([, left], [, right]) => compareExamined(left, right) || (left.text < right.text ? -1 : 1),
  )
  return Object.fromEntries(ascending)
}

/** Combines two history variables. */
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
    ...((first.isExcluded || second.isExcluded) && {
      isExcluded: ([a, b]) => Boolean(first.isExcluded?.(a) || second.isExcluded?.(b)),
    }),
    always: ofBoth(first.always, second.always),
    settled: ofBoth(first.settled, second.settled),
  }
}

function ofBoth<A, B>(
  first: readonly HistoryInvariant<A>[] = [],
  second: readonly HistoryInvariant<B>[] = [],
): HistoryInvariant<readonly [A, B]>[] {
  const on =
    <H>(part: (both: readonly [A, B]) => H) =>
    ({ property, broken, examined }: HistoryInvariant<H>): HistoryInvariant<readonly [A, B]> => ({
      property,
      broken: (both) => broken(part(both)),
      ...(examined && { examined: (both) => examined(part(both)) }),
    })
  return [...first.map(on(([a]) => a)), ...second.map(on(([, b]) => b))]
}

/** Interns histories, and caches the transitions between them. */
export class Histories<H> {
  /** Called whenever the history after a step is computed for the first time. */
  onNewTransition: ((history: number, outcome: StepOutcome, next: number) => void) | undefined =
    undefined
  readonly #variable: HistoryVariable<H>
  readonly #world: SharedWorld
  readonly #hasOwnApplication: boolean
  readonly #nodes: readonly Pick<ExploredNode<AnyNode>, 'node' | 'stateOf'>[]
  readonly #table: ValueTable<H>
  /** By outcome id: 1 if the outcome may change a history, −1 if it changes none, and 0 if that is not known. */
  #isObserved: Int32Array = new Int32Array(64)
  /** Maps the ids of a history and of an outcome to the id of the next history. */
  readonly #transitions = new PairTable()
  #examined: ExaminedProperties = {}
  #examinedCount = 0

  constructor(
    variable: HistoryVariable<H>,
    world: SharedWorld,
    hasOwnApplication = false,
    nodes: readonly Pick<ExploredNode<AnyNode>, 'node' | 'stateOf'>[] = [],
  ) {
    this.#nodes = nodes
    this.#hasOwnApplication = hasOwnApplication
    this.#variable = variable
    this.#world = world
    this.#table = new ValueTable(variable.identity)
    this.#table.intern(variable.initial)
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

  /** @internal */
  get examined(): ExaminedProperties {
    const entries = Object.entries(this.#examined)
    // A monitor counts its calls, which may have grown without a new history.
    this.#examinedCount = Math.min(this.#examinedCount, this.count - 1)
    for (; this.#examinedCount < this.count; this.#examinedCount += 1) {
      for (const { property, examined } of [...this.always, ...this.settled])
        if (examined) entries.push([property, examined(this.at(this.#examinedCount))])
    }
    this.#examined = maxExamined(entries)
    return this.#examined
  }

  /** @internal */
  get mayExclude(): boolean {
    return this.#variable.isExcluded !== undefined
  }

  /** @internal */
  isExcluded(id: number): boolean {
    return this.#variable.isExcluded?.(this.at(id)) ?? false
  }

  at(id: number): H {
    return this.#table.at(id)
  }

  /**
   * The id of the history after a step.
   * @param envelope the id of the delivered envelope; negative if there was none
   */
  after(history: number, node: NodeId, envelope: number, outcome: StepOutcome): number {
    if (!this.leavesTrace(node, envelope, outcome)) return history
    const known = this.known(history, outcome.number)
    if (known >= 0) return known
    const observation = this.#observation(node, envelope, outcome)
    const next = this.#table.intern(this.#variable.after(this.at(history), observation))
    this.#transitions.add(history, outcome.number, next)
    this.onNewTransition?.(history, outcome, next)
    return next
  }

  /** The id of the history after the visible outcome with this number; −1 if it has not been computed. */
  known(history: number, outcome: number): number {
    return this.#transitions.get(history, outcome)
  }

  /** Whether a step may change any history. */
  leavesTrace(node: NodeId, envelope: number, outcome: StepOutcome): boolean {
    const { number } = outcome
    if (number >= this.#isObserved.length || this.#isObserved[number] === 0) {
      const isObserved = this.#variable.observes(this.#observation(node, envelope, outcome))
      this.#isObserved = withRoom(this.#isObserved, number + 1)
      this.#isObserved[number] = isObserved ? 1 : -1
    }
    return this.#isObserved[number] === 1
  }

  /**
   * The id of the same history after the nodes are renumbered.
   * @throws UnsoundReduction if histories cannot be renamed, or if renaming does not round-trip
   */
  renamed(history: number, renaming: Renaming): number {
    const { rename, identity } = this.#variable
    if (!rename)
      throw new UnsoundReduction(
        'symmetry: the history variable does not define how to rename nodes',
      )
    const image = rename(this.at(history), renaming)
    const inverse = renaming.map((_, node) => renaming.indexOf(node))
    if (!identity.equal(rename(image, inverse), this.at(history))) {
      throw new UnsoundReduction('symmetry: renaming the nodes and back changes the history')
    }
    return this.#table.intern(image)
  }

  #observation(node: NodeId, envelope: number, outcome: StepOutcome): Observation {
    const { invoked, command, isCrash = false, isStart = false, sent, outputs, replies } = outcome
    return {
      node,
      received: envelope < 0 ? undefined : this.#envelope(envelope),
      invoked,
      command,
      isCrash,
      isStart,
      clockMicros: () => {
        this.#world.hasReadClock = true
        return this.#nodes[node]?.stateOf(outcome.next).clockMicros ?? 0
      },
      hasOwnApplication: this.#hasOwnApplication,
      stateAfter: () => this.#nodes[node]?.node(outcome.next),
      sent: sent.map((id) => this.#envelope(id)),
      outputs,
      replies,
    }
  }

  #envelope(id: number): Envelope {
    const { envelopes } = this.#world
    return {
      from: envelopes.from(id),
      to: envelopes.to(id),
      message: envelopes.message(id),
    }
  }
}
