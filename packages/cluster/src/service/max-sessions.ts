import type { Protocol } from '@quorate/protocol-api'

/** The size of a node's session table: the last `maxSessions=N` among its arguments, or else the protocol's default. */
export function maxSessionsOf(
  protocol: Protocol | undefined,
  args: readonly string[],
): number | undefined {
  const given = args.findLast((text) => text.startsWith('maxSessions='))
  if (given !== undefined) return Number(given.split('=')[1])
  return protocol?.node.schema.parameters.maxSessions?.initial
}
