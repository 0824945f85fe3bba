import type { Protocol } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'

/**
 * The protocol's name at the start of a summary.
 * @param variant as a scenario names it, possibly with a planted bug
 */
export function subjectOf(protocol: Protocol | undefined, variant: string): string {
  const bug = protocol?.mutants.find(({ name }) => variant.endsWith(`+${name}`))
  const title = protocol?.title ?? variant
  return bug ? `${title} with ${bug.name}` : title
}

/** Quorate's own checkers know nodes only by their numbers. What a user's check says stays as it is. */
export function withRoleNames(
  message: string,
  protocol: Protocol,
  property: string,
  roles: NodeRoles,
): string {
  const own = [...(protocol.monitors ?? []), ...protocol.invariants]
  const isOwn = own.some((one) => one.property === property) || property === 'assertion'
  if (!roles || isOwn) return message
  // oxlint-disable-next-line error-text/no-matching -- only changes how the message names the nodes
  return message.replace(/\bnode (\d+)\b/g, (_, node) => nodeName(roles, Number(node)))
}
