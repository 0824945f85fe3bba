import type { AnyNode, FieldObject, Type } from '@quorate/protocol-api'
import type { SearchSetup } from '../setup/search-setup.ts'
import { type Abstraction, Abstractions } from './abstraction.ts'
import { FieldsCache } from './fields-cache.ts'
import type { Run } from './run.ts'

/** The names that lead to a field of the state, or to a field of a struct in it. */
export type FieldPath = readonly string[]

const down: Abstraction = { id: 0, modes: -1, flags: -1, numbers: [], values: [] }

const fieldOf = (value: unknown, name: string) => (value as FieldObject)[name]

/** The abstractions of some fields of the nodes. Each is computed once. */
export class NodeAbstractions<N extends AnyNode> {
  readonly #cache: FieldsCache<N, Abstraction>

  constructor(setup: SearchSetup<N>, paths: readonly FieldPath[], keepsCollections: boolean) {
    const stateType = { fields: setup.nodeClass.state.fields } as Type<unknown>
    const abstractions = new Abstractions(setup.world.signatures, keepsCollections)
    const types = paths.map((path) =>
      path.reduce((type, name) => type.fields?.[name] as Type<unknown>, stateType),
    )
    this.#cache = new FieldsCache(setup.nodes, down, (node, local) => {
      const state = node.fieldsAt(node.fieldsOf(local))
      const values = paths.map((path) => path.reduce<unknown>(fieldOf, state))
      return abstractions.of(types, values, node.self)
    })
  }

  at(run: Run, slot: number): Abstraction {
    return this.#cache.at(run, slot)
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
