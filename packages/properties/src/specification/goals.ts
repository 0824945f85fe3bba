import type { AnyNode, NodeId, Protocol } from '@quorate/protocol-api'
import { isBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import type { LivenessGoal } from '@quorate/protocol-api/contract/specification'
import { crashModelsOf } from '@quorate/protocol-api/system-model/node-faults'

/**
 * The goals that every engine checks. The `eventually` of a built-in protocol is not among them: it restates the
 * standard liveness property for the model checker's small worlds.
 */
export function goalsOf<N extends AnyNode>({
  goals = [],
  eventually,
}: Pick<Protocol<N>, 'goals' | 'eventually'>): readonly LivenessGoal<N>[] {
  if (!eventually || isBuiltIn(eventually)) return goals
  const { property } = eventually
  return [{ property, eventually: ({ nodes }) => isReached(eventually, nodes) }, ...goals]
}

/**
 * `eventually` was written for worlds that its author chose, so it may name a node, as in `nodes.get(0).decided`.
 * It demands nothing while that node is down or Byzantine.
 */
function isReached<N extends AnyNode>(
  goal: NonNullable<Protocol<N>['eventually']>,
  nodes: ReadonlyMap<NodeId, N>,
): boolean {
  try {
    return goal.reached(nodes)
  } catch {
    let lacksNode = false
    const get = (id: NodeId) => {
      lacksNode ||= !nodes.has(id)
      return nodes.get(id)
    }
    try {
      return goal.reached(Object.assign(new Map(nodes), { get }))
    } catch (error) {
      if (lacksNode) return true
      throw error
    }
  }
}

export function goalNamed<N extends AnyNode>(
  protocol: Pick<Protocol<N>, 'goals' | 'eventually'>,
  name: string,
): LivenessGoal<N> | undefined {
  return goalsOf(protocol).find(({ property }) => property === name)
}

/** The nodes among those that have crashed that still count as faulty: they cannot restart, or have no disk. */
export function faultyAfterCrash(
  protocol: Pick<Protocol, 'crashes' | 'resilience' | 'nodeRoles' | 'node'>,
  nodes: number,
  crashed: readonly NodeId[],
): NodeId[] {
  const models = crashModelsOf(protocol, nodes)
  return crashed.filter(
    (id) => models[id] !== 'recover' || protocol.node.schema.record.kinds.length === 0,
  )
}

/** Whether a node that has restarted no longer counts as faulty for a goal. Without a disk it has forgotten everything. */
export function recoversFromDisk({
  crashes,
  node,
}: Pick<Protocol, 'crashes'> & { readonly node: Pick<Protocol['node'], 'schema'> }): boolean {
  return crashes === 'recover' && node.schema.record.kinds.length > 0
}
