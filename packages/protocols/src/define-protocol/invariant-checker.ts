import type {
  AnyNode,
  Checker,
  CheckerContext,
  Invariant,
  Moment,
  NodeId,
  Violation,
} from '@quorate/protocol-api'

/**
 * The first steps of a run are all checked. After that the interval grows by one for this many steps, since an
 * invariant may scan whole logs, which would make a long run quadratic.
 */
const stepsPerInterval = 1_000

/** Checks an invariant in a simulated run, so that a run and the model checker test the same things. */
export class InvariantChecker<N extends AnyNode> implements Checker<N> {
  readonly kind = 'safety'
  readonly property: string
  violation: Violation | undefined = undefined
  readonly #invariant: Invariant<N>
  readonly #up = new Map<NodeId, N>()
  /** The model checker's first state has all nodes started, and an invariant may rely on that. */
  readonly #unstarted: Set<NodeId>
  #steps = 0
  #nextCheck = 0

  constructor(
    invariant: Invariant<N>,
    { nodes, byzantine }: Pick<CheckerContext, 'nodes' | 'byzantine'>,
  ) {
    this.property = invariant.property
    this.#invariant = invariant
    this.#unstarted = new Set(nodes.filter((node) => !byzantine.has(node)))
  }

  stepped(id: NodeId, node: N, { event }: Moment): void {
    this.#up.set(id, node)
    this.#unstarted.delete(id)
    this.#steps += 1
    if (this.violation || this.#unstarted.size > 0 || this.#steps < this.#nextCheck) return
    this.#nextCheck = this.#steps + Math.ceil(this.#steps / stepsPerInterval)
    const broken = this.#invariant.broken(this.#up)
    if (broken) this.violation = { ...broken, property: this.property, events: [event] }
  }

  restarted(id: NodeId, node: N, moment: Moment): void {
    this.stepped(id, node, moment)
  }

  finished(nodes: ReadonlyMap<NodeId, N>, moment: Moment): void {
    this.#nextCheck = 0
    const [first] = nodes
    if (first) this.stepped(...first, moment)
  }

  crashed(id: NodeId): void {
    this.#up.delete(id)
    this.#unstarted.delete(id)
  }
}
