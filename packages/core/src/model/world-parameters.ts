import { extendsBuiltIn } from './built-in-parts.ts'
import type { CheckWorld } from './check-world.ts'
import { parameterValues } from './parameters.ts'
import type { Protocol } from './protocol.ts'

type Values = { readonly [name: string]: number }

/** A world has no Δ, so it gets the defaults for the first of these bounds that the protocol accepts. */
const boundsMicros = [10_000, 1_000, 1_000_000]

/**
 * The values from `defaultParameters` that a derived world needs besides the given ones, such as a quorum that follows
 * the number of nodes. It gets all of them or none, since a mix of defaults and initial values may be inconsistent. It
 * gets none if only the values that follow Δ would change, and the protocol accepts their initial values.
 */
export function worldDefaults(protocol: Protocol, nodes: number, given: Values = {}): Values {
  if (!protocol.defaultParameters || choosesOwnValues(protocol)) return {}
  const { parameters } = protocol.node.schema
  const candidates = boundsMicros
    .map((bound) => unlessRefused(() => protocol.defaultParameters?.(nodes, bound, given)))
    .filter((defaults) => defaults !== undefined)
  const chosen = candidates.find((defaults) => accepts(protocol, nodes, { ...defaults, ...given }))
  if (!chosen) return {}
  const entries = Object.entries(chosen).filter(([name]) => !Object.hasOwn(given, name))
  const differsOnEveryNetwork = entries.some(
    ([name, value]) =>
      value !== parameters[name]?.initial && candidates.every((other) => other[name] === value),
  )
  return differsOnEveryNetwork || !accepts(protocol, nodes, given)
    ? Object.fromEntries(entries)
    : {}
}

/** A derived world with its `worldDefaults`. A counterexample stores them, so it replays with the same values. */
export function withWorldDefaults(protocol: Protocol, world: CheckWorld): CheckWorld {
  const defaults = worldDefaults(protocol, world.nodes, world.parameters)
  if (Object.keys(defaults).length === 0) return world
  return { ...world, parameters: { ...defaults, ...world.parameters } }
}

/** Whether the protocol's `checkParameters` accepts the given values, with the defaults for the others. */
export function acceptsWithDefaults(protocol: Protocol, nodes: number, given: Values): boolean {
  return accepts(protocol, nodes, { ...worldDefaults(protocol, nodes, given), ...given })
}

/**
 * Whether `checkParameters` rules out this world's number of nodes. If it refuses only the values that the user has
 * set, the world is still searched, since it can show why they are wrong.
 */
export function refusesSize(protocol: Protocol, { nodes, parameters = {} }: CheckWorld): boolean {
  return (
    !choosesOwnValues(protocol) &&
    !acceptsWithDefaults(protocol, nodes, parameters) &&
    !acceptsWithDefaults(protocol, nodes, {})
  )
}

/** The worlds of chains and of the built-in protocols have small values that were chosen for them. */
const choosesOwnValues = ({ shape, node }: Protocol) => shape === 'chain' || extendsBuiltIn(node)

function accepts(protocol: Protocol, nodes: number, values: Values): boolean {
  const isAccepted = unlessRefused(() => {
    const all = parameterValues(protocol.node.schema.parameters, values)
    protocol.checkParameters?.(all, nodes, false)
    return true
  })
  return isAccepted ?? false
}

function unlessRefused<T>(compute: () => T): T | undefined {
  try {
    return compute()
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}
