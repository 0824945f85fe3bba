import { idText } from '../client/entries.ts'
import type { EtcdService } from '../etcd/etcd-service.ts'
import type { Member } from '../members/membership.ts'
import type { ClusterNode } from '../node/cluster-node.ts'

/** What one replica knows about itself and its cluster. Without a majority, this information may be out of date. */
export interface ReplicaStatus {
  /** The member id, in hexadecimal. */
  readonly id: string
  /** The replica's role. A `learner` has joined the cluster, and becomes a voter once it has caught up. */
  readonly role: 'leader' | 'follower' | 'learner' | 'stopped'
  /** The member id of the leader, if this replica knows one. */
  readonly leader: string | undefined
  readonly term: number
  readonly appliedIndex: number
  readonly revision: number
  /** The members that count for the majority, and whether this replica is connected to each of them. */
  readonly voters: readonly {
    readonly id: string
    readonly address: string
    readonly isReachable: boolean
  }[]
  /** The size of the key-value store with its history. It does not include the state of your state machine. */
  readonly sizeBytes: number
  readonly quotaBytes: number
  /** The active alarms. The list contains `NOSPACE` while the key-value store is full. */
  readonly alarms: readonly string[]
  readonly machine?: {
    /** The version of the state machine that the cluster runs. */
    readonly version: number
    /** The newest version that this program has. It is higher than `version` during an upgrade. */
    readonly newestVersion: number
    /** Whether this replica still needs the machine's `previous` version. */
    readonly needsPrevious: boolean
    readonly commandsRun: number
    /**
     * The replicas regularly compare their states. This is the number of commands that had run when a majority was last
     * found to have the same state.
     */
    readonly commandsAgreed: number
    /**
     * The result of the latest comparison. `unchecked` means that no majority has answered, or that a part of the state
     * is not plain data.
     */
    readonly agreement: 'agreed' | 'unchecked' | 'no majority' | 'differs'
    /**
     * The approximate size of the state in a snapshot. It was measured when the replicas last compared their states.
     */
    readonly sizeBytes: number
  }
}

/** A member as one replica sees it. */
export interface MemberView extends Member {
  /** `HOST:PORT`, as in the option `members`. */
  readonly address: string
  readonly isReachable: boolean
}

export function membersOf({ members, host, transport }: ClusterNode): MemberView[] {
  const reachable = host.isRunning ? [host.self, ...transport.connected()] : []
  return members.list().map((member) => ({
    ...member,
    address: member.peerUrl.replace(/^https?:\/\//, ''),
    isReachable: reachable.includes(member.node),
  }))
}

/** The members other than this replica. */
export function peersOf(node: ClusterNode): MemberView[] {
  return membersOf(node).filter((member) => member.node !== node.host.self)
}

export function statusOf(node: ClusterNode): ReplicaStatus {
  const { host, members, clientSide } = node
  const { store, quotaBytes, alarms, isLearner } = clientSide.etcd as EtcdService
  const { isLeader, leader, term, appliedIndex } = host.status
  const role = isLearner ? 'learner' : isLeader ? 'leader' : 'follower'
  return {
    id: idText(members.idOf(host.self)),
    role: host.isRunning ? role : 'stopped',
    leader: leader === undefined || !host.isRunning ? undefined : idText(members.idOf(leader)),
    term,
    appliedIndex,
    revision: store.revision,
    voters: membersOf(node)
      .filter((member) => !member.isLearner)
      .map(({ id, address, isReachable }) => ({ id: idText(id), address, isReachable })),
    sizeBytes: store.sizeBytes,
    quotaBytes,
    alarms: [...new Set(alarms)],
  }
}
