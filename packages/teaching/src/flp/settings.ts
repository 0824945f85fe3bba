import type { Protocol } from '@quorate/protocol-api'
import { type Variant, variantNamed } from '@quorate/protocols/catalogue'
import { ScenarioError } from '@quorate/simulator/experiments/scenario/scenario'

/** The options of a demonstration, as the user gives them. */
export interface FlpOptions {
  /** A single-decision protocol of the catalogue, such as `paxos`, or one of its planted bugs. */
  readonly protocol: string
  /** Default: the fewest that tolerate one crash. */
  readonly nodes?: number
  /** The minimum length of the schedule. Default: 200. */
  readonly steps?: number
  /** The random seed. Default: 1. */
  readonly seed?: number
}

/** The options with all defaults filled in. */
export interface FlpSettings extends Variant {
  readonly name: string
  readonly nodes: number
  readonly steps: number
  readonly seed: number
  readonly values: readonly [string, string]
}

/** All 2^nodes initial configurations are examined. */
const maxNodes = 7
const maxSteps = 50_000
const defaultSteps = 200

/** @throws ScenarioError for invalid options */
export function flpSettings(options: FlpOptions): FlpSettings {
  const variant = variantOf(options.protocol)
  const { protocol } = variant
  if (protocol.shape !== 'decision' || !protocol.requests.propose) {
    throw new ScenarioError(
      `${protocol.name} is not a single-decision consensus protocol: choose one such as paxos`,
    )
  }
  const [zero = '0', one = '1'] = protocol.proposedValues ?? []
  return {
    ...variant,
    name: options.protocol,
    nodes: nodesOf(protocol, options.nodes),
    steps: within('steps', options.steps ?? defaultSteps, 1, maxSteps),
    seed: within('seed', options.seed ?? 1, 0, Number.MAX_SAFE_INTEGER),
    values: [zero, one],
  }
}

function variantOf(name: string): Variant {
  try {
    return variantNamed(name)
  } catch (error) {
    if (error instanceof RangeError) throw new ScenarioError(error.message)
    throw error
  }
}

/** The theorem is about protocols that tolerate one crash. */
function nodesOf({ name, resilience }: Protocol, given: number | undefined): number {
  let fewest = 1
  while (fewest < maxNodes && resilience.maximumFaulty(fewest) < 1) fewest += 1
  const nodes = within('nodes', given ?? fewest, 1, maxNodes)
  if (resilience.maximumFaulty(nodes) >= 1) return nodes
  throw new ScenarioError(
    `nodes is ${nodes}: ${name} tolerates a crash (${resilience.bound}) with ${fewest} to ${maxNodes}`,
  )
}

function within(what: string, value: number, minimum: number, maximum: number): number {
  if (Number.isSafeInteger(value) && value >= minimum && value <= maximum) return value
  throw new ScenarioError(
    `${what} is ${value}: it must be a whole number from ${minimum} to ${maximum}`,
  )
}
