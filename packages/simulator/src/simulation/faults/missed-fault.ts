import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import type { Fault } from './fault.ts'
import type { InjectedFault } from './fault-driver.ts'
import { definitionOf, faultText } from './fault-table.ts'
import { formatTarget } from './target-spec.ts'

/** Why a fault had no effect although its time came. Undefined if it struck. */
export function whyMissed(fault: InjectedFault): string | undefined {
  const { action, nodes, otherMessages, redundancy } = fault
  if (otherMessages) return 'that message was not in flight'
  if ('target' in action && nodes.length === 0) return 'no node matched its target'
  return dropsNothing(fault) ? 'no crashed node had such a message in flight' : redundancy
}

/** Whether a fault is a `drop-sent` whose sender was up, or had no such message in flight. */
export function dropsNothing({ action, lostMessages }: InjectedFault): boolean {
  return action.kind === 'drop-sent' && lostMessages === 0
}

/** Like `faultText`, for a fault that hit no node: `crash leader`. */
export function missedFaultText(fault: Fault, roles: NodeRoles): string {
  const { action, forMicros = 0 } = fault
  // Only a partition that has been injected has its groups.
  if ('sides' in action && action.sides)
    return `${action.kind} ${definitionOf(action).format(action)}`
  if ('target' in action && action.target.kind === 'nodes')
    return faultText({ ...fault, nodes: action.target.nodes }, roles)
  const whom = 'target' in action ? formatTarget(action.target) : ''
  return definitionOf(action).text(whom, action, forMicros, roles)
}

/** A fault as a step of a run: `crash node 1`, or `crash leader (missed: no node matched its target)`. */
export function injectedFaultText(fault: InjectedFault, roles: NodeRoles): string {
  const reason = whyMissed(fault)
  return reason ? `${missedFaultText(fault, roles)} (missed: ${reason})` : faultText(fault, roles)
}
