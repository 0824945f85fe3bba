import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { definitionOf } from '../../simulation/faults/fault-table.ts'
import { isInitialFault } from '../../simulation/faults/initial-faults.ts'
import { Simulator } from '../../simulation/simulator.ts'
import type { Plan } from '../plan/plan.ts'
import { simulatorOptionsOf } from '../plan/simulator-options.ts'

const notes = {
  after:
    'the faults from 0s also applied to start(): to confirm that, set version to 2, or to start the nodes first, set nodeStart to before-faults',
  before:
    'the faults from 0s did not apply to start(), because the scenario expects a violation and has no version: to apply them, set version to 2',
}

/** Whether the faults from time 0 come before `start()`. By default, they do if they can change what it does. */
export function nodeStartOf(plan: Plan): {
  readonly isAfterFaults: boolean
  readonly note?: string
} {
  const { nodeStart } = plan.scenario
  const matters = (nodeStart === undefined || plan.notesStart === true) && startMeetsFaults(plan)
  const isAfterFaults = nodeStart === undefined ? matters : nodeStart === 'after-faults'
  return {
    isAfterFaults,
    ...(matters && plan.notesStart && { note: isAfterFaults ? notes.after : notes.before }),
  }
}

function startMeetsFaults(plan: Plan): boolean {
  const roles = rolesOfNodes(plan.protocol, plan.nodes)
  const initial = plan.faults.filter((fault) => isInitialFault(fault, roles))
  if (initial.length === 0) return false
  if (initial.some(({ action }) => definitionOf(action).causes === 'clock error')) return true
  const simulator = new Simulator(simulatorOptionsOf(plan, [], { fastPath: false }))
  simulator.start()
  return simulator.transmission.messages > 0 || simulator.hosts.some(({ disk }) => !disk.isSynced)
}
