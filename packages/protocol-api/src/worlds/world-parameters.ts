import { extendsBuiltIn } from '../contract/built-in-parts.ts'
import type { CheckWorld } from '../contract/check-world.ts'
import { parameterValues } from '../contract/parameters.ts'
import type { Protocol } from '../contract/protocol.ts'

type Values = { readonly [name: string]: number }

/** A world has no Δ, so it gets the defaults for the first of these bounds that the protocol accepts. */
const boundsMicros = [10_000, 1_000, 100_000, 1_000_000]

/**
 * The values from `defaultParameters` that a derived world needs besides the given ones, such as a quorum that follows
 * the number of nodes. It gets none if only the values that follow Δ would change, and the protocol accepts their
 * initial values. Otherwise it gets all the defaults if possible, since a mix with initial values may be inconsistent.
 */
export function worldDefaults(protocol: Protocol, nodes: number, given: Values = {}): Values {
  if (!protocol.defaultParameters || choosesOwnValues(protocol)) return {}
  const { parameters } = protocol.node.schema
  const candidates = boundsMicros
    .map((bound) => unlessRefused(() => protocol.defaultParameters?.(nodes, bound, given)))
    .filter((defaults) => defaults !== undefined)
    .map((defaults) => only(defaults, (name) => !Object.hasOwn(given, name)))
  const isInRange = (values: Values) =>
    unlessRefused(() => parameterValues(parameters, values)) !== undefined
  const changedOnEveryNetwork = only(
    candidates[0] ?? {},
    (name, value) =>
      value !== parameters[name]?.initial &&
      candidates.every((other) => other[name] === value) &&
      isInRange({ [name]: value }),
  )
  const accepted = candidates.find((one) => accepts(protocol, nodes, { ...one, ...given }))
  if (Object.keys(changedOnEveryNetwork).length > 0)
    return accepted ?? candidates.find(isInRange) ?? changedOnEveryNetwork
  return accepts(protocol, nodes, given) ? {} : (accepted ?? {})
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
export function refusesSize(
  protocol: Protocol,
  { nodes, parameters = {} }: Pick<CheckWorld, 'nodes' | 'parameters'>,
): boolean {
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

function only(values: Values, isKept: (name: string, value: number) => boolean): Values {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => isKept(name, value)))
}

export function unlessRefused<T>(compute: () => T): T | undefined {
  try {
    return compute()
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}
