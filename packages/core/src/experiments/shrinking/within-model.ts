import type { NodeId } from '../../model/index.ts'
import type { Plan } from '../plan/plan.ts'

/**
 * Whether the scenario has no more faulty nodes than the protocol tolerates. Byzantine nodes are faulty, and
 * so are crashed nodes if the protocol assumes crash-stop. A run that breaks a protocol within its model must
 * not be shrunk to one that would break any protocol.
 */
export function isWithinModel({ byzantine, faults, nodes, protocol }: Plan): boolean {
  const faulty = new Set<NodeId>(byzantine.keys())
  if (protocol.crashes === 'stop') {
    for (const { action } of faults) {
      if (action.kind !== 'crash') continue
      if (action.target.kind !== 'nodes') return false
      for (const node of action.target.nodes) faulty.add(node)
    }
  }
  return faulty.size === 0 || faulty.size <= protocol.resilience.maximumFaulty(nodes)
}
