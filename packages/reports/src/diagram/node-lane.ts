import type { NodeId } from '@quorate/protocol-api'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import type { Lane } from './message-diagram.ts'

/** The lane of a node. */
export function laneOf(roles: readonly string[] | undefined, node: NodeId, note?: string): Lane {
  const nodeRole = roles?.[node]
  const lane: Lane = {
    name: nodeName(roles, node),
    label: String(node),
    role: 'node',
    ...(nodeRole && { nodeRole }),
  }
  return note === undefined ? lane : { ...lane, note }
}
