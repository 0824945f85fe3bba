import type { Scenario } from '@quorate/simulator/experiments/scenario/scenario'
import type { RegionList } from './client-regions.ts'

/**
 * The settings of a comparison. All protocols get the same network, seed and workload. A setting that also exists in a
 * scenario has the same format here.
 */
export interface ComparisonSettings {
  readonly protocols: readonly string[]
  /** The number of nodes, unless `regions` places them. */
  readonly nodes: number
  /** A profile (`lan`, `zones`, `wan`, `bitcoin`), or the contents of a network file. */
  readonly network: NonNullable<Scenario['network']>
  readonly seed: number
  /**
   * The numbers of concurrent clients for the throughput curve, in ascending order. If the list is empty, each protocol
   * gets as many clients as are needed to saturate it.
   */
  readonly clients: readonly number[]
  /** A payment or an entry counts as final once an attacker can revert it with at most this probability. */
  readonly risk: number
  /**
   * The attacker's share of the hash power or stake. Together with `risk`, it decides when a block counts as final. It
   * applies to chains whose blocks become safer with depth.
   */
  readonly attackerShare: number
  /** How many nodes are in which regions: `Frankfurt=2,Virginia=1` (default: the network's own placement). */
  readonly regions?: Scenario['regions']
  /**
   * Chooses regions for this many nodes of the first protocol. Among the placements that survive the loss of any one
   * region, it picks the placement with the lowest mean latency. If there is no such placement, surviving the loss of
   * any one zone is enough.
   */
  readonly place?: number | undefined
  /** The regions that `place` may choose (default: all). */
  readonly candidates?: RegionList | undefined
  /**
   * Where the clients are, with optional weights: `Frankfurt=3,Tokyo=1`. By default, clients are spread evenly over the
   * regions in use. With `place`, they are spread evenly over the candidate regions.
   */
  readonly clientsIn?: RegionList | undefined
  /**
   * Declares that some of the network's locations are zones of one region: `Seattle=az1+az2,Oregon=az3+az4`. Any other
   * location is a region of its own.
   */
  readonly zones?: string | { readonly [region: string]: readonly string[] } | undefined
  /** Additional nodes that vote, but hand over the leadership if they are elected. The format is that of `regions`. */
  readonly witnesses?: Scenario['regions']
  /** Additional nodes that receive the log, but do not vote. The format is that of `regions`. */
  readonly nonVoters?: Scenario['regions']
  /**
   * How reads are served. With `quorum` (the default), the leader answers after it has asked a quorum. With `lease`,
   * the leader answers under its lease. With `nearest`, the nearest replica answers. The name of a system may set
   * another default.
   */
  readonly readFrom?: 'quorum' | 'lease' | 'nearest' | undefined
  /** The number of cores per node (default: 1). A node spreads the work on signatures over its cores. */
  readonly cores?: number | undefined
  /** Also measures the latency at this many requests per second. */
  readonly rate?: number | undefined
  /** The region of a stable leader (default: the region with the lowest mean latency). */
  readonly leader?: string | undefined
  /** The size of a write (default: `512B`). */
  readonly requestSize?: string | undefined
  /** The share of requests that only read (default: 0). */
  readonly reads?: number | undefined
  /** Each node's bandwidth. The default is the network's bandwidth, or `1Gbit` if the network does not specify one. */
  readonly bandwidth?: string | undefined
  /** The duration of one fsync, such as `2ms`, or `none` (default: 200 µs). */
  readonly disk?: string | undefined
  /**
   * Fixed values for parameters. The comparison does not tune a parameter that is given here. A plain name applies to
   * every protocol that has this parameter. A name such as `pbft.maxBatch` applies to one protocol.
   */
  readonly parameters?: Scenario['parameters']
}

export const defaultComparison: ComparisonSettings & { readonly network: string } = {
  protocols: ['raft', 'pbft', 'hotstuff', 'nakamoto'],
  nodes: 7,
  network: 'wan',
  seed: 1,
  clients: [],
  risk: 0.001,
  attackerShare: 0.1,
}

/** The size of a transaction in the benchmarks of Narwhal and Mysticeti. */
export const defaultRequestSize = '512B'

/** For a network that gives no bandwidth, such as a table of round-trip times. */
export const defaultBandwidth = '1Gbit'
