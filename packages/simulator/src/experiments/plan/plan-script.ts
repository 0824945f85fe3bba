import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { parseFault } from '../../simulation/faults/fault-spec.ts'
import type { NodeRegions } from '../../simulation/faults/region-targets.ts'
import { hasChain } from '../../simulation/triggers/timing.ts'
import { parseScriptedRequest } from '../scenario/request-spec.ts'
import { type Scenario, within } from '../scenario/scenario.ts'
import { nodeRegionsOf } from './node-regions.ts'
import type { Plan } from './plan.ts'
import { triggerNamesOf } from './run-triggers.ts'

/**
 * Parses the faults, requests and interventions of a scenario.
 * @throws ScenarioError
 */
export function scriptOf(
  scenario: Scenario,
  plan: Pick<Plan, 'protocol' | 'node' | 'nodes' | 'network' | 'workload'>,
): Pick<Plan, 'faults' | 'requests' | 'interventions' | 'timedInterventions'> {
  const { protocol, node, nodes, network, workload } = plan
  const hasRegions = network.regions.length > 1 || scenario.regions !== undefined
  let nodeRegions: NodeRegions | undefined
  const regions = () => (nodeRegions ??= nodeRegionsOf(scenario, plan))
  // Faults at fixed times need no list of triggers.
  const needsTriggers = scenario.faults?.some(hasChain) || scenario.requests?.length
  const triggers = needsTriggers ? triggerNamesOf(protocol, workload) : []
  const faultOf = (spec: string, known: readonly string[]) =>
    parseFault(spec, nodes, protocol.roles, node.schema.message.kinds, {
      nodeRoles: rolesOfNodes(protocol, nodes),
      leaderRole: protocol.leader,
      regions: hasRegions ? regions : undefined,
      triggers: known,
      hasMembership: protocol.membershipOf !== undefined,
    })
  const interventions = (scenario.interventions ?? []).map((given, i) => {
    const { event, fault } = typeof given === 'string' ? { event: undefined, fault: given } : given
    return { event, fault: within(`interventions[${i}]: `, () => faultOf(fault, [])) }
  })
  const requests = (scenario.requests ?? []).map((spec) =>
    within('', () => parseScriptedRequest(spec, { protocol, nodes, workload, triggers })),
  )
  return {
    faults: (scenario.faults ?? []).map((spec) => within('', () => faultOf(spec, triggers))),
    ...(requests.length > 0 && { requests }),
    interventions: interventions
      .flatMap(({ event, fault }) => (event === undefined ? [] : [{ event, fault }]))
      .sort((left, right) => left.event - right.event),
    timedInterventions: interventions.flatMap(({ event, fault }) =>
      event === undefined ? [fault] : [],
    ),
  }
}
