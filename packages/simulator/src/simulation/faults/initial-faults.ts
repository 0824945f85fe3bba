import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import type { Fault, Target } from './fault.ts'
import { definitionOf, isNetworkFault } from './fault-table.ts'

/**
 * Whether a fault can be in force before the nodes start: it begins at time 0, and sets a condition of the network, a
 * clock, a CPU or a disk. A crash or a pause needs a running node, and so does a target that is read from a state.
 */
export function isInitialFault({ action, atMicros, chain }: Fault, roles: NodeRoles): boolean {
  const { node, causes } = definitionOf(action)
  const isCondition = isNetworkFault(action) || node !== undefined || causes === 'clock error'
  const targets = [
    ...('target' in action ? [action.target] : []),
    ...('sides' in action ? (action.sides?.flat() ?? []) : []),
  ]
  return (
    atMicros === 0 &&
    !chain &&
    isCondition &&
    !targets.some((target) => needsRunningNodes(target, roles))
  )
}

function needsRunningNodes(target: Target, roles: NodeRoles): boolean {
  const role = 'role' in target ? target.role : undefined
  if (role !== undefined) return !roles?.includes(role)
  return target.kind === 'non-leader' || target.kind === 'members'
}
