import type { DesignAxes } from '@quorate/protocol-api'

/** A deployed system on the map of the field. */
export interface RealSystem {
  readonly name: string
  /** The name of the catalogue's protocol that is most like it. */
  readonly nearest: string
  /** The axes on which it differs from that protocol. */
  readonly axes?: Partial<DesignAxes>
  /** What differs, in a sentence or two. */
  readonly differences: string
  /** The address of a description by its makers. */
  readonly source: string
}

/** `docs/reference/map.md` and the lab's map are generated from this list. */
export const realSystems: readonly RealSystem[] = [
  {
    name: 'etcd',
    nearest: 'raft',
    differences:
      'A membership change takes effect when a node applies its entry, and not when the node appends that entry. Kubernetes keeps its state in etcd.',
    source: 'https://github.com/etcd-io/raft',
  },
  {
    name: 'CockroachDB',
    nearest: 'raft',
    differences: 'Each range of keys has its own Raft group, and a leaseholder serves its reads.',
    source: 'https://www.cockroachlabs.com/docs/stable/architecture/replication-layer',
  },
  {
    name: 'Kafka (KRaft)',
    nearest: 'raft',
    differences:
      'Followers pull entries from the leader. KRaft replicates only the metadata, not the topics.',
    source:
      'https://cwiki.apache.org/confluence/display/KAFKA/KIP-595%3A+A+Raft+Protocol+for+the+Metadata+Quorum',
  },
  {
    name: 'MongoDB',
    nearest: 'raft',
    differences:
      'Secondaries pull entries from any node, and apply the entries before they are committed.',
    source: 'https://www.usenix.org/conference/nsdi21/presentation/zhou',
  },
  {
    name: 'TigerBeetle',
    nearest: 'raft',
    differences:
      'It uses Viewstamped Replication, in which the view number determines the next leader. With six replicas, a commit needs three replicas and a view change needs four.',
    source: 'https://github.com/tigerbeetle/tigerbeetle/blob/main/docs/internals/vsr.md',
  },
  {
    name: 'ZooKeeper',
    nearest: 'multi-paxos',
    differences:
      'It uses Zab, in which a new leader synchronises a quorum before it proposes, and the log has no gaps. Reads may be stale.',
    source: 'https://zookeeper.apache.org/doc/current/zookeeperInternals.html',
  },
  {
    name: 'Spanner',
    nearest: 'multi-paxos',
    differences:
      'There are many Paxos groups with leader leases, and two-phase commit across them. Transactions are ordered by clocks whose error is bounded.',
    source: 'https://research.google/pubs/spanner-googles-globally-distributed-database-2/',
  },
  {
    name: 'Cassandra',
    nearest: 'paxos',
    differences:
      'Only lightweight transactions (compare-and-set) use Paxos. Other writes are eventually consistent.',
    source: 'https://cassandra.apache.org/doc/latest/cassandra/architecture/guarantees.html',
  },
  {
    name: 'Hyperledger Fabric (SmartBFT)',
    nearest: 'pbft',
    differences: 'It orders one block at a time, and each block carries a quorum of signatures.',
    source:
      'https://github.com/hyperledger/fabric-rfcs/blob/main/text/006-bft-based-ordering-service.md',
  },
  {
    name: 'Cosmos Hub (CometBFT)',
    nearest: 'tendermint',
    axes: { vote: 'stake' },
    differences:
      'Votes are weighted by stake, and the set of validators changes over time. A validator that votes for two blocks in the same round is slashed.',
    source: 'https://github.com/cometbft/cometbft/blob/main/spec/consensus/evidence.md',
  },
  {
    name: 'Algorand',
    nearest: 'tendermint',
    axes: { vote: 'stake', proposer: 'secret lottery' },
    differences:
      'A verifiable random function (VRF) selects the proposers, as in Praos. The VRF also selects a new committee for each step of the vote.',
    source: 'https://github.com/algorandfoundation/specs',
  },
  {
    name: 'Aptos',
    nearest: 'hotstuff',
    axes: { vote: 'stake' },
    differences:
      'It descends from Jolteon, which commits after two rounds instead of three. Transactions are disseminated to the validators before they are ordered.',
    source: 'https://github.com/aptos-labs/aptos-core/tree/main/consensus',
  },
  {
    name: 'Flow',
    nearest: 'hotstuff',
    differences:
      'It runs Jolteon, and its votes also produce a random beacon. Clusters of collector nodes run further instances of the protocol to batch transactions.',
    source: 'https://github.com/onflow/flow-go/tree/master/consensus/hotstuff',
  },
  {
    name: 'Commonware',
    nearest: 'simplex',
    differences:
      'A library for building chains. It can combine votes into threshold signatures, and use those signatures to draw the leaders.',
    source: 'https://github.com/commonwarexyz/monorepo/tree/main/consensus/src/simplex',
  },
  {
    name: 'Solana (Alpenglow)',
    nearest: 'minimmit',
    axes: { vote: 'stake' },
    differences:
      'It is designed to replace Tower BFT. A block is final after one round if 80% of the stake votes for it. With 60%, it is final after two rounds, as in Simplex.',
    source:
      'https://github.com/solana-foundation/solana-improvement-documents/blob/main/proposals/0326-alpenglow.md',
  },
  {
    name: 'Sui',
    nearest: 'mysticeti',
    axes: { vote: 'stake' },
    differences:
      'Votes are weighted by stake, and the set of validators changes with each epoch. Leaders are drawn by stake, and leaders with a poor recent record are replaced.',
    source: 'https://github.com/MystenLabs/sui/tree/main/consensus',
  },
  {
    name: 'Bitcoin',
    nearest: 'nakamoto',
    differences: 'Nothing essential: it is the system that Nakamoto’s paper describes.',
    source: 'https://bitcoin.org/bitcoin.pdf',
  },
  {
    name: 'Avalanche',
    nearest: 'snowman',
    differences:
      'Each height has its own list of proposers. The time at which each proposer may propose is measured from the parent block. A node runs several polls at once.',
    source: 'https://github.com/ava-labs/avalanchego/blob/master/vms/proposervm/README.md',
  },
  {
    name: 'Cardano',
    nearest: 'praos',
    differences:
      'Stake is delegated to pools and changes with each epoch. If two chains are equally long and their tips are at most five slots apart, the tip with the lower VRF value wins.',
    source: 'https://github.com/IntersectMBO/ouroboros-consensus',
  },
  {
    name: 'Ethereum',
    nearest: 'gasper',
    differences:
      'It has far more validators than a simulation of Gasper, and validators can join and leave. RANDAO draws the proposers and committees.',
    source: 'https://github.com/ethereum/consensus-specs',
  },
  {
    name: 'Polkadot',
    nearest: 'gasper',
    axes: { vote: 'member', proposer: 'secret lottery' },
    differences:
      'Stake elects the validators, which then have equal votes. BABE makes blocks much as Praos does, and GRANDPA can finalise any block, not only a checkpoint.',
    source: 'https://spec.polkadot.network/sect-finality',
  },
  {
    name: 'Solana (Tower BFT)',
    nearest: 'gasper',
    axes: { final: 'certain' },
    differences:
      'There are no checkpoints. A vote locks a validator to a fork for some time. Each further vote on that fork doubles the lockout of the earlier votes.',
    source: 'https://docs.anza.xyz/implemented-proposals/tower-bft',
  },
]
