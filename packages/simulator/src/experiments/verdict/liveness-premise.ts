import { exceededRole } from '@quorate/protocol-api/system-model/node-faults'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { FaultDriver } from '../../simulation/faults/fault-driver.ts'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Step } from '../../simulation/steps/step.ts'
import { excessStakeOf } from '../plan/faulty-stake.ts'
import type { Plan } from '../plan/plan.ts'
import { missingVoters } from './missing-voters.ts'

/** Checks the premise of liveness. Returns why progress cannot be required now, or undefined if it can. */
export function obstacleOf(
  plan: Plan,
  simulator: Simulator,
  faults: FaultDriver,
): string | undefined {
  if (plan.steps) return obstacleOfSteps(plan.steps)
  const faulty = simulator.hosts.filter(
    (host) => !host.node || host.paused || plan.byzantine.has(host.self),
  )
  const maximum = plan.protocol.resilience.maximumFaulty(plan.nodes)
  const stake = excessStakeOf(
    plan,
    faulty.map(({ self }) => self),
  )
  if (stake) {
    return `nodes with ${stake} are down or faulty, and ${plan.protocol.title} guarantees progress only with ${plan.protocol.resilience.bound}`
  }
  const mines =
    plan.protocol.initialHashesPerSecond !== undefined || simulator.mining.hasMined.length > 0
  const powerOf = (hosts: Simulator['hosts']) =>
    hosts.reduce(
      (sum, { self }) => sum + (simulator.mining.hasMined[self] ? (plan.hashShares[self] ?? 0) : 0),
      0,
    )
  if (mines && powerOf(simulator.hosts) === 0) return 'no node mines: that needs host.mine()'
  if (mines && 2 * powerOf(faulty) >= powerOf(simulator.hosts))
    return 'half of the hash power or more is down or faulty'
  const ofRole = exceededRole(
    plan.protocol,
    plan.nodes,
    faulty.map(({ self }) => self),
  )
  if (ofRole) return `${plan.protocol.title} guarantees progress only if ${ofRole}`
  if (!plan.stakes && !mines && faulty.length > maximum) {
    return `${faulty.length} of ${plan.nodes} nodes are down or faulty, and ${plan.protocol.title} guarantees progress with at most ${maximum}`
  }
  const ofVoters = missingVoters(
    simulator,
    faulty.map(({ self }) => self),
  )
  if (ofVoters) return ofVoters
  if (plan.synchrony.kind === 'asynchronous' && plan.protocol.synchrony !== 'asynchronous') {
    return `${plan.protocol.title} guarantees progress only once the network is timely`
  }
  if (faults.networkBroken) return 'the network still has a fault at the end'
  return undefined
}

/** Steps that list only requests were most likely meant as `requests`, so the text shows that form. */
function obstacleOfSteps(steps: readonly Step[]): string {
  const asks = steps.filter((step) => step.kind === 'ask')
  if (asks.length === 0 || asks.length < steps.length)
    return 'the run lists its steps, so other messages and timeouts are still pending'
  const requests = asks.map(
    ({ command, sentMicros }) => `'${command}@${formatDuration(sentMicros)}'`,
  )
  return `steps list all that happens, and these list no message or timeout; to script a request in a normal run, replace them with requests: [${requests.slice(0, 3).join(', ')}${requests.length > 3 ? ', ...' : ''}]`
}
