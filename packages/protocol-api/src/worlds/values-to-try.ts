import type { Random } from '@quorate/primitives/random'
import type { ParameterDeclaration } from '../contract/parameters.ts'
import type { Protocol } from '../contract/protocol.ts'
import { acceptsWithDefaults } from './world-parameters.ts'

type Values = { readonly [name: string]: number }

const attempts = 20
/** A bug may need one parameter changed and another left alone. */
const keptShare = 0.3

/**
 * Draws from the `valuesToTry` of the parameters that are not given. It takes no random numbers if there are none, so
 * the runs of other protocols do not depend on it.
 * @returns no values if the protocol's `checkParameters` accepts none of those that were drawn
 */
export function drawValuesToTry(
  protocol: Protocol,
  nodes: number,
  given: Values,
  random: Random,
): Values {
  const free = Object.entries<ParameterDeclaration>(protocol.node.schema.parameters)
    .map(([name, { valuesToTry = [] }]) => [name, valuesToTry] as const)
    .filter(([name, values]) => values.length > 0 && !Object.hasOwn(given, name))
  if (free.length === 0) return {}
  return firstAccepted(protocol, nodes, given, () => someValuesOf(free, random))
}

/** A value for at least one of these parameters, and for most of the others. */
export function someValuesOf(
  parameters: readonly (readonly [name: string, values: readonly number[]])[],
  random: Random,
): Values {
  const changed = random.pick(parameters)
  return Object.fromEntries(
    parameters
      .filter((one) => one === changed || !random.bernoulli(keptShare))
      .map(([name, values]) => [name, random.pick(values)]),
  )
}

/** The first draw that the protocol's `checkParameters` accepts beside the given values, or else no values. */
export function firstAccepted(
  protocol: Protocol,
  nodes: number,
  given: Values,
  draw: () => Values,
): Values {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const drawn = draw()
    if (acceptsWithDefaults(protocol, nodes, { ...drawn, ...given })) return drawn
  }
  return {}
}
