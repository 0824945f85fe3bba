import { didYouMean } from '@quorate/primitives/nearest-name'
import type { NodeId } from './identity.ts'

/** A kind of node, such as a controller or a store. A node keeps its role for the whole run. */
export interface Role {
  /**
   * The number of nodes with this role (default: 1). A list gives every count that the protocol is meant for. A run
   * uses the first count by default, and a check tries all of them.
   */
  readonly count?: number | readonly number[]
  /**
   * With `recover`, any number of these nodes may crash and restart. With `stop`, a crashed node never restarts. With
   * `never`, these nodes do not crash. Default: the protocol's `crashes`.
   */
  readonly crashes?: 'recover' | 'stop' | 'never'
  /**
   * How many of these nodes may stay down (default: 0). In the Byzantine family, they may be Byzantine instead. If the
   * role has several counts, give a function of the count.
   */
  readonly maxFaulty?: number | ((count: number) => number)
  /** The kinds of command that clients send to this role. A command that no role lists may go to any node. */
  readonly commands?: readonly string[]
}

/** A protocol's roles by name. The nodes are numbered from 0, in the order of their roles. */
export type Roles = { readonly [name: string]: Role }

/** Anything that knows the nodes of a run: a host, a client's context, a monitor's event or a goal's view. */
interface RoleHolder {
  readonly roles?: readonly string[] | undefined
}

/**
 * Returns the role that the declaration gives to a node.
 * @param node by default the host's own node, or the node at which a monitor's event happened
 * @throws RangeError if the protocol's `roles` have no counts
 */
export function roleOf(
  holder: RoleHolder & ({ readonly self: NodeId } | { readonly node: NodeId }),
  node?: NodeId,
): string
export function roleOf(holder: RoleHolder, node: NodeId): string
export function roleOf(
  holder: RoleHolder & { readonly self?: NodeId; readonly node?: NodeId },
  node = holder.self ?? holder.node,
): string {
  const role = rolesIn(holder, 'roleOf')[node as NodeId]
  if (role === undefined) throw new RangeError(`roleOf: there is no node ${node}`)
  return role
}

/**
 * Returns the nodes that have this role, in ascending order. The list includes nodes that are down.
 * @throws RangeError if the protocol declares no such role
 */
export function membersOf(holder: RoleHolder, role: string): readonly NodeId[] {
  const roles = rolesIn(holder, 'membersOf')
  const members = roles.flatMap((one, node) => (one === role ? [node] : []))
  if (members.length > 0) return members
  const known = [...new Set(roles)]
  throw new RangeError(
    `membersOf: there is no role '${role}': the roles are ${known.join(', ')}${didYouMean(role, known)}`,
  )
}

function rolesIn({ roles }: RoleHolder, caller: string): readonly string[] {
  if (roles) return roles
  throw new RangeError(
    `${caller} needs roles with counts: declare them as in roles: { controller: {}, store: { count: 3 } }`,
  )
}

/** Each node's role. Undefined if the protocol declares no roles with counts. */
export type NodeRoles = readonly string[] | undefined

/** A node's name in reports: `store 2` (its role and its id), `controller` if it is alone in its role, or `node 2`. */
export function nodeName(roles: NodeRoles, node: NodeId): string {
  const role = roles?.[node]
  if (role === undefined) return `node ${node}`
  return roles?.indexOf(role) === roles?.lastIndexOf(role) ? role : `${role} ${node}`
}
