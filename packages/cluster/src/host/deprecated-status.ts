import type { AnyNode, NodeId, NodeStatus, Protocol } from '@quorate/core/model'

/**
 * The status of a node whose protocol declares no `statusOf`. Version 0.2.0 read it from fields named like
 * Raft's or Multi-Paxos's, and users' subclasses of those still rely on that.
 */
export function statusFromFieldNames(protocol: Protocol, node: AnyNode): NodeStatus {
  const numberIn = (...names: string[]): number | undefined =>
    names.map((name) => Reflect.get(node, name)).find((value) => typeof value === 'number')
  const isLeader =
    Reflect.get(node, 'role') === 'leader' || protocol.roleOf(node) === protocol.leader
  const leader: NodeId | undefined = isLeader ? node.host.self : numberIn('leader')
  return {
    isLeader,
    leader,
    term: numberIn('currentTerm', 'promised') ?? 0,
    appliedIndex: numberIn('lastApplied', 'executedSlot') ?? 0,
  }
}
