import { userSettingsOf } from '@quorate/model-checker/deep/trials'
import type { CheckWorld, ParameterDeclaration } from '@quorate/protocol-api'
import type { CheckSubject } from './check-subject.ts'
import { possibleGuesses } from './needed-guesses.ts'
import type { DeepOutcome } from './random-searches.ts'
import type { SearchedWorld } from './search-world.ts'
import type { SimulationsOutcome } from './simulations/simulations-report.ts'

/** A parameter of the protocol, and the values that it had in the searches of a check. */
export interface CheckedParameter {
  readonly name: string
  /** In ascending order. */
  readonly values: readonly number[]
  /**
   * Why it had several values. `declared`: it has `valuesToTry`. `guessed`: it is a count without
   * `valuesToTry`. `protocol`: the protocol's worlds, `swarmSettings` or `defaultParameters` set it. Absent if it was
   * not varied.
   */
  readonly varied?: 'declared' | 'guessed' | 'protocol'
  /**
   * The values in its `valuesToTry` that no search has used, because `checkParameters` refused them or no run drew them.
   * Absent if there are none, if the user has set the parameter, or if no simulations ran.
   */
  readonly untried?: readonly number[]
}

/** Reads the values from the searches that ran, since a declared value may have been refused or never drawn. */
export function checkedParameters(
  subject: CheckSubject,
  searched: readonly SearchedWorld[],
  random: readonly {
    readonly simulations?: SimulationsOutcome | undefined
    readonly deep?: DeepOutcome | undefined
  }[],
): CheckedParameter[] {
  const { protocol } = subject
  if (!protocol) return []
  const worlds = [
    ...searched.map(({ world }) => world.data as CheckWorld),
    ...random.flatMap(({ deep }) => deep?.trials ?? []).map(({ task }) => task.world),
  ]
  const batches = random.flatMap(({ simulations }) => simulations?.batches ?? [])
  const declarations = Object.entries<ParameterDeclaration>(protocol.node.schema.parameters)
  const fixed = (subject.deep && userSettingsOf(subject.deep.inputs).parameters) ?? {}
  return declarations.map(([name, { initial, valuesToTry = [] }]) => {
    const seen = new Set([
      ...worlds.map(({ parameters }) => parameters?.[name] ?? initial),
      ...batches.flatMap(({ parameters }) => parameters[name] ?? []),
    ])
    const values = [...seen].sort((left, right) => left - right)
    const isDrawn = batches.length > 0 && !Object.hasOwn(fixed, name)
    const untried = isDrawn ? valuesToTry.filter((value) => !seen.has(value)) : []
    const listed = { name, values, ...(untried.length > 0 && { untried }) }
    if (values.length < 2) return listed
    if (valuesToTry.some((value) => value !== initial && seen.has(value)))
      return { ...listed, varied: 'declared' }
    const hasGuess = values.some((value) => isGuess(subject, name, value))
    return { ...listed, varied: hasGuess ? 'guessed' : 'protocol' }
  })
}

/** A value that one of the protocol's worlds has is not reported as a guess. */
function isGuess(subject: CheckSubject, name: string, value: number): boolean {
  return (
    possibleGuesses(subject).get(name)?.includes(value) === true &&
    subject.worlds.every(({ data }) => (data as CheckWorld).parameters?.[name] !== value)
  )
}
