import type { AnyNode } from '@quorate/protocol-api'
import type { ExploredNode } from '../node/explored-node.ts'
import type { Run } from './run.ts'

/** A value that depends only on a node's fields. It is computed once, although many local states share those fields. */
export class FieldsCache<N extends AnyNode, T> {
  readonly #nodes: readonly ExploredNode<N>[]
  readonly #whenDown: T
  readonly #compute: (node: ExploredNode<N>, local: number) => T
  /** By slot, and by the id of the node's fields. */
  readonly #known: (T | undefined)[][]

  constructor(
    nodes: readonly ExploredNode<N>[],
    whenDown: T,
    compute: (node: ExploredNode<N>, local: number) => T,
  ) {
    this.#nodes = nodes
    this.#whenDown = whenDown
    this.#compute = compute
    this.#known = nodes.map(() => [])
  }

  at(run: Run, slot: number): T {
    const node = this.#nodes[slot] as ExploredNode<N>
    const local = run.locals[slot] as number
    const fields = node.fieldsOf(local)
    if (fields < 0) return this.#whenDown
    const known = this.#known[slot] as (T | undefined)[]
    // An array with holes would be slower.
    while (known.length <= fields) known.push(undefined)
    known[fields] ??= this.#compute(node, local)
    return known[fields]
  }
}
