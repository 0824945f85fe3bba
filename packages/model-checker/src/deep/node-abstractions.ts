import type { AnyNode, FieldObject, Type } from '@quorate/protocol-api'
import type { SearchSetup } from '../setup/search-setup.ts'
import { type Abstraction, Abstractions } from './abstraction.ts'
import type { Run } from './run.ts'

/** The names that lead to a field of the state, or to a field of a struct in it. */
export type FieldPath = readonly string[]

const down: Abstraction = { id: 0, modes: -1, flags: -1, numbers: [], values: [] }

const fieldOf = (value: unknown, name: string) => (value as FieldObject)[name]

/** The abstractions of some fields of the nodes. Each is computed once. */
export class NodeAbstractions<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #abstractions: Abstractions
  readonly #paths: readonly FieldPath[]
  readonly #types: readonly Type<unknown>[]
  /** By slot, and by the id of the node's fields. */
  readonly #known: (Abstraction | undefined)[][]

  constructor(setup: SearchSetup<N>, paths: readonly FieldPath[], keepsCollections: boolean) {
    const state = { fields: setup.nodeClass.state.fields } as Type<unknown>
    this.#setup = setup
    this.#abstractions = new Abstractions(setup.world.signatures, keepsCollections)
    this.#paths = paths
    this.#types = paths.map((path) =>
      path.reduce((type, name) => type.fields?.[name] as Type<unknown>, state),
    )
    this.#known = setup.nodes.map(() => [])
  }

  at(run: Run, slot: number): Abstraction {
    const node = this.#setup.nodes[slot] as SearchSetup<N>['nodes'][number]
    const fields = node.fieldsOf(run.locals[slot] as number)
    if (fields < 0) return down
    const known = this.#known[slot] as (Abstraction | undefined)[]
    // An array with holes would be slower.
    while (known.length <= fields) known.push(undefined)
    let abstraction = known[fields]
    if (!abstraction) {
      const state = node.fieldsAt(fields)
      const values = this.#paths.map((path) => path.reduce<unknown>(fieldOf, state))
      abstraction = this.#abstractions.of(this.#types, values, node.self)
      known[fields] = abstraction
    }
    return abstraction
  }
}

/** The paths of these fields, with each struct replaced by its own fields. */
export function fieldPathsOf(
  fields: NonNullable<Type<unknown>['fields']>,
  isWanted: (type: Type<unknown>) => boolean = () => true,
): FieldPath[] {
  return Object.entries(fields).flatMap(([name, type]) =>
    type.fields
      ? fieldPathsOf(type.fields, isWanted).map((path) => [name, ...path])
      : isWanted(type)
        ? [[name]]
        : [],
  )
}
