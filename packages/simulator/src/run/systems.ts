/** A system that people know better than its protocol. */
export interface System {
  readonly protocol: string
  /** How it relates to the protocol, unless it simply uses it. */
  readonly relation?: string
  readonly notModelled: string
  /** Its default timeouts, as parameters of the protocol. A timeout that its vendor does not publish is left out. */
  readonly timeouts: { readonly [parameter: string]: number }
  /** Set if its leader answers reads without asking a quorum: by default, or because it has no quorum read at all. */
  readonly leaseReads?: 'by default' | 'without alternative'
  /** Why a witness of the simulation would give wrong results for it. */
  readonly whyNoWitnesses?: string
  /** What keeps its leader in one location, as the rest of the sentence "To do that, …". */
  readonly leaderPreference?: string
  /** Its vendor requires the round trips between its nodes to be shorter than this. */
  readonly maxRoundTripMs?: number
}

const storeOfServers = 'gossip, and its storage engine'

/**
 * In hashicorp/raft, `DefaultConfig` has timeouts of 1 s, `randomTimeout` adds up to as much again, and the leader sends
 * ten heartbeats per timeout. Each product multiplies the timeouts by a factor of its own.
 */
const hashicorpTimeouts = (multiplier: number) => ({
  electionTimeoutMs: 1_000 * multiplier,
  electionSpreadMs: 1_000 * multiplier,
  heartbeatMs: 100 * multiplier,
})

/**
 * TiKV's raftstore configuration has ticks of 1 s, `raft-election-timeout-ticks` of 10 and `raft-heartbeat-ticks` of 2.
 * The leader reads locally during `raft-store-max-leader-lease`.
 */
const tikvDefaults = {
  protocol: 'raft',
  timeouts: { electionTimeoutMs: 10_000, electionSpreadMs: 10_000, heartbeatMs: 2_000 },
  leaseReads: 'by default',
  leaderPreference: 'give the placement driver a placement rule for leaders',
} as const

export const systems: ReadonlyMap<string, System> = new Map(
  Object.entries<System>({
    etcd: {
      protocol: 'raft',
      notModelled: 'its storage engine, watches, compaction, and the cost of gRPC',
      // etcd's documentation, "Tuning".
      timeouts: { electionTimeoutMs: 1_000, electionSpreadMs: 1_000, heartbeatMs: 100 },
    },
    cockroachdb: {
      protocol: 'raft',
      notModelled:
        'its many ranges, each with its own Raft group and leaseholder, the wait for a lost node’s lease to expire, transactions, SQL, and rebalancing',
      // pkg/base/config.go: ticks of 500 ms, 4 per election timeout with a random factor of 1 to 2, and 2 per heartbeat.
      timeouts: { electionTimeoutMs: 2_000, electionSpreadMs: 2_000, heartbeatMs: 1_000 },
      // CockroachDB's documentation, "Replication Layer".
      leaseReads: 'by default',
      leaderPreference: 'set lease_preferences in its zone configuration',
    },
    tidb: {
      ...tikvDefaults,
      notModelled:
        'its many Raft groups, two-phase commit, the round trip for a timestamp to the placement driver, and SQL',
    },
    tikv: {
      ...tikvDefaults,
      notModelled:
        'its many Raft groups, transactions, and the round trip for a timestamp to the placement driver',
    },
    yugabytedb: {
      protocol: 'raft',
      notModelled: 'its many tablets, each with its own Raft group, transactions, and SQL',
      // The reference of yb-tserver: `raft_heartbeat_interval_ms` is 500, a leader may miss 6 heartbeats, and it reads
      // locally during `leader_lease_duration_ms`.
      timeouts: { electionTimeoutMs: 3_000, heartbeatMs: 500 },
      leaseReads: 'by default',
      leaderPreference: 'run yb-admin set_preferred_zones',
    },
    consul: {
      protocol: 'raft',
      notModelled: storeOfServers,
      // `DefaultRaftMultiplier` in agent/consul/config.go.
      timeouts: hashicorpTimeouts(5),
      // Consul's API documentation, "Consistency Modes". Its mode `consistent` is a quorum read.
      leaseReads: 'by default',
      // Consul's reference architecture requires this of 99% of the traffic between agents.
      maxRoundTripMs: 100,
    },
    nomad: {
      protocol: 'raft',
      notModelled: `scheduling, ${storeOfServers}`,
      // `DefaultRaftMultiplier` in command/agent/agent.go.
      timeouts: hashicorpTimeouts(1),
      // Nomad's API documentation, "Consistency Modes", has only the modes `default` and `stale`.
      leaseReads: 'without alternative',
      // Nomad's documentation, "Requirements".
      maxRoundTripMs: 10,
    },
    vault: {
      protocol: 'raft',
      relation: 'uses raft for its integrated storage',
      notModelled: 'encryption, standby nodes that forward requests, and other storage backends',
      // `performance_multiplier` in Vault's documentation of integrated storage.
      timeouts: hashicorpTimeouts(5),
      // `RaftBackend.Get` in physical/raft/raft.go reads the node's own copy.
      leaseReads: 'without alternative',
      // Vault's reference architecture for integrated storage.
      maxRoundTripMs: 8,
    },
    spanner: {
      protocol: 'raft',
      relation:
        'really uses Paxos, but raft stands in for it, because only raft has lease reads, witnesses and non-voters here',
      notModelled:
        'its many splits, each with its own leader, two-phase commit, the commit wait of TrueTime, and changes to its timeouts since the paper of 2012',
      // Corbett et al., 2012, §4.1.1: a new leader has to wait until the old leader's lease of 10 s has expired.
      timeouts: { electionTimeoutMs: 10_000 },
      leaseReads: 'by default',
      // Spanner's documentation, "Region types".
      leaderPreference: 'make that region the default leader region',
    },
    mongodb: {
      protocol: 'raft',
      relation: 'uses a protocol derived from raft',
      notModelled:
        'secondaries that pull from each other, write concerns other than majority, reads of data that is not yet committed, and sharding',
      // MongoDB's manual, "Replica Set Elections". `replElectionTimeoutOffsetLimitFraction` adds up to 15%.
      timeouts: { electionTimeoutMs: 10_000, electionSpreadMs: 1_500, heartbeatMs: 2_000 },
      // The manual, "Read Concern": with the default, `local`, the primary answers at once.
      leaseReads: 'by default',
      // The manual, "Replica Set Arbiter".
      whyNoWitnesses:
        'an arbiter stores no data, so majority writes can stop when a data node is lost, but a witness here acknowledges writes and would hide that. For a member that has the data and priority 0, name raft instead',
      leaderPreference: 'give the members there the highest priority',
    },
    cometbft: {
      protocol: 'tendermint',
      notModelled:
        'the pause after each block (timeout_commit), gossip, voting power by stake, and the application',
      // `DefaultConsensusConfig` in config/config.go.
      timeouts: {
        timeoutProposeMs: 3_000,
        timeoutPrevoteMs: 1_000,
        timeoutPrecommitMs: 1_000,
        timeoutDeltaMs: 500,
      },
    },
  }),
)
