import { definitionOf } from '../../simulator/faults/fault-table.ts'
import { isInitialFault } from '../../simulator/faults/initial-faults.ts'
import type { World } from '../../simulator/world.ts'
import { rolesOfNodes } from '../../system-model/role-assignment.ts'
import type { Plan } from '../plan/plan.ts'

/**
 * Says whether the faults from time 0 applied to `start()`, if the scenario states that order and the order matters.
 * @param world its nodes have just started
 */
export function startNoteOf(plan: Plan, world: World): string | undefined {
  const { nodeStart } = plan.scenario
  if (nodeStart === undefined) return undefined
  const roles = rolesOfNodes(plan.protocol, plan.nodes)
  const initial = plan.faults.filter((fault) => isInitialFault(fault, roles))
  const hasActed = world.transmission.messages > 0 || world.hosts.some(({ disk }) => !disk.isSynced)
  if (!initial.some(({ action }) => hasActed || definitionOf(action).causes === 'clock error'))
    return undefined
  return nodeStart === 'after-faults'
    ? 'the faults from 0s also applied to start(): to start the nodes first, set nodeStart to before-faults'
    : 'the faults from 0s did not apply to start(): to include it, set nodeStart to after-faults'
}
