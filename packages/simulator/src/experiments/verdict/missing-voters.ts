import type { NodeId } from '@quorate/protocol-api'
import type { Simulator } from '../../simulation/simulator.ts'

/**
 * Says so if more voters of a current configuration are faulty than a cluster of that size tolerates. During a change
 * the nodes disagree about the configuration, and any of them may be waiting for its own, so each correct node is asked.
 * With roles, the limits of the roles apply instead.
 */
export function missingVoters(simulator: Simulator, faulty: readonly NodeId[]): string | undefined {
  const { protocol } = simulator.options
  if (faulty.length === 0 || !protocol.membershipOf || protocol.nodeRoles) return undefined
  for (const node of simulator.correct().values()) {
    const { voters, oldVoters } = protocol.membershipOf(node)
    for (const group of [voters, oldVoters]) {
      const missing = group.filter((voter) => faulty.includes(voter)).length
      const maximum = Math.max(0, protocol.resilience.maximumFaulty(group.length))
      if (missing > maximum)
        return `${missing} of the voters ${group.join(', ')} ${missing > 1 ? 'are' : 'is'} down or faulty, and ${protocol.title} guarantees progress with at most ${maximum}`
    }
  }
  return undefined
}
