import type { CheckWorld, ParameterDeclaration } from '@quorate/core/model'
import { userSettingsOf } from '@quorate/core/model-checker/deep/trials'
import { isGuessed } from '@quorate/core/worlds/small-counts'
import type { CheckSubject } from './check-subject.ts'
import type { DeepOutcome } from './random-searches.ts'
import type { SearchedWorld } from './search-world.ts'
import type { SimulationsOutcome } from './simulations/simulations-report.ts'

/** A parameter of the protocol, and the values that it had in the searches of a check. */
export interface CheckedParameter {
  readonly name: string
  /** In ascending order. */
  readonly values: readonly number[]
  /**
   * Why it had several values. `declared`: it has `valuesToTry`. `guessed`: its name and unit suggest a count that
   * may be lowered. `protocol`: the protocol's worlds, `swarmSettings` or `defaultParameters` set it. Absent if it was
   * not varied.
   */
  readonly varied?: 'declared' | 'guessed' | 'protocol'
}

/** Reads the values from the searches that ran, since a declared value may have been refused or never drawn. */
export function checkedParameters(
  subject: CheckSubject,
  searched: readonly SearchedWorld[],
  simulations: SimulationsOutcome | undefined,
  deep: DeepOutcome | undefined,
): CheckedParameter[] {
  const { protocol } = subject
  if (!protocol) return []
  const worlds = [
    ...searched.map(({ world }) => world.data as CheckWorld),
    ...(deep?.trials ?? []).map(({ task }) => task.world),
  ]
  const declarations = Object.entries<ParameterDeclaration>(protocol.node.schema.parameters)
  return declarations.map(([name, { initial, valuesToTry = [] }]) => {
    const seen = new Set([
      ...worlds.map(({ parameters }) => parameters?.[name] ?? initial),
      ...(simulations?.batches ?? []).flatMap(({ parameters }) => parameters[name] ?? []),
    ])
    const values = [...seen].sort((left, right) => left - right)
    if (values.length < 2) return { name, values }
    if (valuesToTry.some((value) => value !== initial && seen.has(value)))
      return { name, values, varied: 'declared' }
    const hasGuess = values.some((value) => mayBeGuess(subject, name, value))
    return { name, values, varied: hasGuess ? 'guessed' : 'protocol' }
  })
}

/** Whether the guess from a parameter's name can give this value, and neither the user nor a world has chosen it. */
export function mayBeGuess(
  { protocol, worlds, deep }: CheckSubject,
  name: string,
  value: number,
): boolean {
  if (!protocol || !deep || !isGuessed(protocol, name)) return false
  return (
    value < (protocol.node.schema.parameters[name]?.initial ?? 0) &&
    worlds.every(({ data }) => (data as CheckWorld).parameters?.[name] !== value) &&
    userSettingsOf(deep.plan).parameters?.[name] === undefined
  )
}
