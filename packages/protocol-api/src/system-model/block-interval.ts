import { type Micros, microsPerSecond } from '../contract/identity.ts'
import { type ParameterValues, parameterValues } from '../contract/parameters.ts'
import type { Protocol } from '../contract/protocol.ts'

type Declaration = Pick<Protocol, 'blockIntervalMicros'>

/** The mean time between the blocks of a chain; undefined if the protocol does not say. */
export function blockIntervalOf({
  protocol,
  parameters,
}: {
  readonly protocol: Declaration
  readonly parameters: ParameterValues
}): Micros | undefined {
  if (protocol.blockIntervalMicros) return protocol.blockIntervalMicros(parameters)
  // Before `blockIntervalMicros` existed, a protocol said it with this parameter.
  const seconds = parameters.targetSpacingSeconds
  return seconds === undefined ? undefined : seconds * microsPerSecond
}

export function hasBlockInterval(
  protocol: Declaration & { readonly node: Pick<Protocol['node'], 'schema'> },
): boolean {
  const parameters = parameterValues(protocol.node.schema.parameters)
  return blockIntervalOf({ protocol, parameters }) !== undefined
}
