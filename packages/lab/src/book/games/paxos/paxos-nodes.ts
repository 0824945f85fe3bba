import { decisionChecker } from '@quorate/properties/specification/decision-monitors'
import type { AnyNodeClass, NodeId } from '@quorate/protocol-api'
import { Paxos, type PaxosMessage, type PaxosRecord } from '@quorate/protocols/paxos/paxos'
import { Cluster } from '../../kit/cluster.ts'
import { bytesOf, type Value, valueIn } from '../../kit/values.ts'

export type PaxosCluster = Cluster<Paxos, PaxosMessage>

export function paxosCluster(nodes: number, nodeClass: AnyNodeClass<Paxos> = Paxos): PaxosCluster {
  return new Cluster({ nodeClass, nodes, checkers: [decisionChecker('agreement')] })
}

/** Lets a node start a ballot: for a client that wants `value`, or again because its timer has run out. */
export function startBallot(cluster: PaxosCluster, id: NodeId, value: Value): void {
  if (cluster.host(id).timers.has('ballot')) cluster.timeout(id, 'ballot')
  else cluster.propose(id, { kind: 'propose', value: bytesOf(value) }, { client: id, sequence: 1 })
}

/** The ballot that a proposer's request belongs to. Other messages have none. */
export function ballotAskedFor(message: PaxosMessage): number | undefined {
  if (message.kind === 'prepare') return message.ballot
  return message.kind === 'accept' ? message.proposal.ballot : undefined
}

/** The vote on an acceptor's disk for this ballot, also if it has voted again since. */
export function voteOf(cluster: PaxosCluster, id: NodeId, ballot: number): Value | undefined {
  for (const record of cluster.host(id).records as PaxosRecord[])
    if (record.kind === 'acceptance' && record.proposal.ballot === ballot)
      return valueIn(record.proposal.value)
  return undefined
}

export function isPromiseOnDisk(cluster: PaxosCluster, id: NodeId): boolean {
  const { promised, accepted } = cluster.node(id)
  const records = cluster.host(id).records as PaxosRecord[]
  return (
    promised === (accepted?.ballot ?? 0) ||
    records.some((record) => record.kind === 'promise' && record.ballot === promised)
  )
}

export function tallyOf(cluster: PaxosCluster, ballot: number) {
  const votes = cluster.nodes.flatMap((id) => voteOf(cluster, id, ballot) ?? [])
  const isChosen = votes.length >= cluster.stateOf(0).majority
  return { value: votes[0], votes: votes.length, isChosen }
}

export function decisionOf(cluster: PaxosCluster, id: NodeId): Value | undefined {
  const { decision } = cluster.stateOf(id)
  return decision && valueIn(decision)
}
