import type { Protocol } from '@quorate/protocol-api'
import type { Purpose } from './syntax/optional-code.ts'

/** A function of an invariant, a monitor, a goal or a model. */
interface SpecificationFunction {
  readonly owner: 'invariant' | 'monitor' | 'goal' | 'model'
  readonly purpose: Purpose
  readonly property: string
  readonly source: string
}

export function specificationFunctionsOf({
  invariants = [],
  monitors = [],
  goals = [],
  model,
}: Partial<
  Pick<Protocol, 'invariants' | 'monitors' | 'goals' | 'model'>
>): SpecificationFunction[] {
  const owners = [
    ['invariant', 'reports', invariants],
    ['monitor', 'reports', monitors],
    ['goal', 'tests', goals],
    ['model', 'answers', model ? [{ ...model, property: 'linearizability' }] : []],
  ] as const
  return owners.flatMap(([owner, purpose, declared]) =>
    declared.flatMap((one) =>
      Object.values(one)
        .filter((member) => typeof member === 'function')
        .map((member) => ({ owner, purpose, property: one.property, source: String(member) })),
    ),
  )
}
