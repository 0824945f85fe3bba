import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { liveNodes } from '../setup/live-nodes.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { BitSet } from '../tables/bit-set.ts'
import { VectorTable } from '../tables/vector-table.ts'
import { delivered, envelopeOf, type Run } from './run.ts'

/** A property that a run violates at its end. */
export interface Broken {
  readonly property: string
  readonly message: string
  readonly nodes: readonly NodeId[]
}

/** Checks the states of runs against the invariants, the history's invariants and the state constraint. */
export class RunProperties<N extends AnyNode> {
  /** For each `sometimes` property: the depth of its first example. */
  readonly exampleDepths: (number | undefined)[]
  /** The number of times that the invariants were evaluated. */
  evaluations = 0
  readonly #setup: SearchSetup<N>
  /** The combinations of the correct nodes' fields. Each is checked once. */
  readonly #combinations = new VectorTable()
  readonly #outside = new BitSet()
  readonly #brokenCombinations = new Map<number, Broken>()
  /** By history. Null if it breaks nothing. */
  readonly #brokenHistories: (Broken | null | undefined)[] = []
  readonly #correct: readonly NodeId[]

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#correct = setup.world.nodes.filter((node) => !setup.byzantine.includes(node))
    this.exampleDepths = setup.sometimes.map(() => undefined)
  }

  /** The number of distinct combinations of the correct nodes' states. */
  get states(): number {
    return this.#combinations.count
  }

  /** Checks the nodes after one of them has changed. Ends the run if they are outside the state constraint. */
  ofNodes(run: Run): Broken | undefined {
    const { nodes, histories } = this.#setup
    if (histories?.isExcluded(run.history)) {
      run.isOver = true
      return undefined
    }
    const correct = this.#correct
    const words = this.#combinations.reserve(correct.length)
    const { end } = this.#combinations
    for (let i = 0; i < correct.length; i += 1) {
      const node = correct[i] as NodeId
      words[end + i] = nodes[node]?.appearanceOf(run.locals[node] as number) as number
    }
    const id = this.#combinations.enter(correct.length)
    if (this.#combinations.added) this.#evaluate(run, id)
    if (this.#outside.has(id)) run.isOver = true
    return this.#brokenCombinations.size === 0 ? undefined : this.#brokenCombinations.get(id)
  }

  ofHistory(id: number): Broken | undefined {
    const { histories } = this.#setup
    if (histories && this.#brokenHistories[id] === undefined)
      this.#brokenHistories[id] = firstBroken(histories.always, histories.at(id)) ?? null
    return this.#brokenHistories[id] ?? undefined
  }

  #evaluate(run: Run, id: number): void {
    const { invariants, constraint, sometimes, histories, world } = this.#setup
    if (invariants.length === 0 && !constraint && !this.exampleDepths.includes(undefined)) return
    this.evaluations += 1
    const live = liveNodes(this.#setup, (slot) => run.locals[slot])
    const broken = firstBroken(invariants, live)
    if (broken) this.#brokenCombinations.set(id, broken)
    if (constraint?.(live) === false) this.#outside.add(id)
    for (const [i, wanted] of sometimes.entries()) {
      if (this.exampleDepths[i] !== undefined) continue
      const inFlight = run.pending
        .filter((packet) => packet !== delivered)
        .map(envelopeOf)
        .map((envelope) => ({
          from: world.envelopes.from(envelope),
          to: world.envelopes.to(envelope),
          message: world.envelopes.message(envelope),
        }))
      if (wanted.holds({ nodes: live, inFlight, history: histories?.at(run.history) }))
        this.exampleDepths[i] = run.depth
    }
  }
}

function firstBroken<T>(
  invariants: readonly { property: string; broken(of: T): Omit<Broken, 'property'> | undefined }[],
  subject: T,
): Broken | undefined {
  for (const invariant of invariants) {
    const found = invariant.broken(subject)
    if (found) return { property: invariant.property, message: found.message, nodes: found.nodes }
  }
  return undefined
}
