import type { Micros } from '../../model/index.ts'

export interface KeyValueSettings {
  readonly clients: number
  readonly keys: number
  /** The exponent of the keys' Zipf distribution; 0 asks for all alike. */
  readonly zipf: number
  /** The share of operations that only read. */
  readonly readShare: number
  /** The share of reads by lease, where the protocol has leases. */
  readonly leaseShare: number
  /** Between an answer and the next request: a closed loop. */
  readonly thinkMicros: Micros
  /**
   * An open loop instead: operations a second of all clients together, which become due whether or
   * not earlier ones were answered. Each waits for its client, and its latency counts from then.
   */
  readonly operationsPerSecond: number | undefined
  /** After this time without an answer, a client asks another node. */
  readonly timeoutMicros: Micros
  /**
   * After this many attempts a client gives up; whether its operation took place is then unknown.
   */
  readonly attempts: number
  /**
   * After this many operations the run ends, since its whole history is kept until it is checked.
   */
  readonly maxOperations?: number
  /** @deprecated Use `maxOperations`. */
  readonly mostOperations?: number
  /** Further clients, after the others, that send only what is submitted to them. */
  readonly scriptedClients?: number
  /** Each read goes to a random node, instead of the one that the client takes for the leader. */
  readonly spreadsReads?: boolean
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
