import type { Micros, NodeId } from '@quorate/protocol-api'

export interface KeyValueSettings {
  readonly clients: number
  readonly keys: number
  /** The exponent of the keys' Zipf distribution; 0 is uniform. */
  readonly zipf: number
  /** The share of operations that only read. */
  readonly readShare: number
  /** The share of reads that are lease reads, if the protocol has leases. */
  readonly leaseShare: number
  /** Closed loop: the think time between a reply and the next request. */
  readonly thinkMicros: Micros
  /**
   * Open loop: the total operations per second, which become due whether or not earlier ones have completed.
   * An operation queues at its client, and its latency counts from when it was due.
   */
  readonly operationsPerSecond: number | undefined
  /** @internal Open loop: a client that has given up, and has no operation due, does not count as waiting. */
  readonly restsAfterGivingUp?: boolean
  /** After this time without a reply, a client retries at another node. */
  readonly timeoutMicros: Micros
  /** The longest pause after a node has said that it knows no leader (default: 1 s). */
  readonly maxBackoffMicros?: Micros
  /** After this many attempts a client gives up, and the outcome of its operation is unknown. */
  readonly attempts: number
  /** The run ends after this many operations, since the whole history is kept in memory until it is checked. */
  readonly maxOperations?: number
  /** Additional clients, numbered after the others, that send only submitted operations. */
  readonly scriptedClients?: number
  /** Each read goes to a random node, instead of the presumed leader. */
  readonly spreadsReads?: boolean
  /** @internal Each write is preceded by a request that confirms the session, as after `maxIdleSessionMs`. */
  readonly confirmsSession?: boolean
  /** If given, every write is a put of this encoded size. */
  readonly requestBytes?: number | undefined
  /** When the first client starts (default: 0). */
  readonly startMicros?: Micros
  /** Closed-loop clients start at random within this time (default: 10 ms). */
  readonly rampUpMicros?: Micros
  /** The node that a client asks first (default: a random one). */
  readonly firstNodeOf?: (client: number) => NodeId
  /** The node to which a client sends its reads (default: the presumed leader). */
  readonly readNodeOf?: (client: number, isUp: (node: NodeId) => boolean) => NodeId | undefined
}

export const defaultMaxOperations = 6_000_000

export const defaultKeyValueSettings: KeyValueSettings = {
  clients: 5,
  keys: 20,
  zipf: 0.9,
  readShare: 0.5,
  leaseShare: 0.25,
  thinkMicros: 0,
  operationsPerSecond: undefined,
  timeoutMicros: 2_000_000,
  attempts: 8,
}
