import { definitionOf } from '../../simulator/faults/fault-table.ts'
import { isInitialFault } from '../../simulator/faults/initial-faults.ts'
import { World } from '../../simulator/world.ts'
import { rolesOfNodes } from '../../system-model/role-assignment.ts'
import type { Plan } from '../plan/plan.ts'
import { planOf } from '../plan/plan-of.ts'
import { worldOptionsOf } from '../plan/world-options.ts'
import { withDrawnSettings } from './drawn-settings.ts'
import { type Scenario, ScenarioError } from './scenario.ts'

/**
 * The settings of a new run, whose faults from time 0 apply to `start()`. A scenario has to say so, since those that
 * earlier releases stored mean the other order. The setting is added only if it matters, so other runs stay the same.
 */
export function withFaultsBeforeStart(given: Scenario): Scenario {
  const isNeeded = given.nodeStart === undefined && dependsOnNodeStart(given)
  return isNeeded ? { ...given, nodeStart: 'after-faults' } : given
}

/** The settings to give as flags, so that `withFaultsBeforeStart` keeps the order of this scenario. */
export function withStatedNodeStart(scenario: Scenario): Scenario {
  if (!dependsOnNodeStart(scenario)) return scenario
  const { nodeStart = 'before-faults', ...others } = scenario
  return nodeStart === 'after-faults' ? others : { ...others, nodeStart }
}

function dependsOnNodeStart(given: Scenario): boolean {
  if (!given.faults?.some((spec) => /@[0.]+[^\d.]/.test(spec))) return false
  try {
    return startMeetsFaults(planOf(withDrawnSettings(given)))
  } catch (error) {
    // The settings of a sweep may be valid only together with those that it varies.
    if (error instanceof ScenarioError) return true
    throw error
  }
}

/** Whether the faults from time 0 would change what the nodes do in `start()`. */
export function startMeetsFaults(plan: Plan): boolean {
  const roles = rolesOfNodes(plan.protocol, plan.nodes)
  const initial = plan.faults.filter((fault) => isInitialFault(fault, roles))
  if (initial.length === 0) return false
  if (initial.some(({ action }) => definitionOf(action).causes === 'clock error')) return true
  const world = new World(worldOptionsOf(plan, [], { fastPath: false }))
  world.start()
  return world.transmission.messages > 0 || world.hosts.some(({ disk }) => !disk.isSynced)
}
