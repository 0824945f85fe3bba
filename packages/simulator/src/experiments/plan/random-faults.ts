import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { nodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { kindsWithin } from '../../simulation/faults/chaos.ts'
import { randomFaultKinds } from '../../simulation/faults/fault-names.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Plan } from './plan.ts'

/**
 * The kinds of fault to which a scenario limits chaos; undefined if it sets no limit.
 * @throws RangeError for a name that the simulator does not draw
 */
export function chosenFaultKinds({ randomFaults }: Scenario): string[] | undefined {
  if (randomFaults === undefined) return undefined
  return randomFaultKinds(randomFaults.split(','), 'simulator', 'randomFaults')
}

/** The assumptions of a run's protocol, which chaos must keep. */
export function chaosAssumptionsOf({ protocol, scenario, nodes }: Plan) {
  return {
    assumes: scenario.chaosDuplicates
      ? { ...protocol, channels: { ...channelFaultsOf(protocol), duplicate: true } }
      : protocol,
    restarting: nodesThat('recover', protocol, nodes),
    maxClockJumpMicros: protocol.clocks.largestJumpMicros,
  }
}

/** @throws RangeError if chaos would not draw a chosen kind, so that a run cannot hold without the faults that it names */
export function checkRandomFaults(plan: Plan): void {
  const { scenario, protocol, nodes } = plan
  if (scenario.randomFaults === undefined) return
  if (!plan.chaos)
    throw new RangeError('randomFaults: only chaos draws faults, so switch chaos on as well')
  const mayStop = nodesThat('stop', protocol, nodes).length > 0
  const possible = [...kindsWithin(chaosAssumptionsOf(plan)), ...(mayStop ? ['crash'] : [])]
  const outside = chosenFaultKinds(scenario)?.find((kind) => !possible.includes(kind))
  if (outside !== undefined)
    throw new RangeError(
      `randomFaults: ${outside} is outside the assumptions of ${protocol.name}, and random faults stay within them. To break an assumption, give the fault a time with --fault`,
    )
}
