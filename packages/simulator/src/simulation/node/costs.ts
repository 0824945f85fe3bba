/** The CPU time that operations cost a simulated node. Without it, throughput would never saturate. */
export interface Costs {
  /** Handling one message, request or reply. */
  readonly messageMicros: number
  readonly signMicros: number
  readonly verifyMicros: number
  readonly hashMicros: number
  /** @internal Handling a client's request and verifying its signature cost this many times as much (default: 1). */
  readonly requestWeight?: number
}

/** A current server: Ed25519 and SHA-256 in native code, and a few microseconds per message. */
export const defaultCosts: Costs = {
  messageMicros: 5,
  signMicros: 30,
  verifyMicros: 80,
  hashMicros: 1,
}

/** Only the network and the disk take time. */
export const noCosts: Costs = { messageMicros: 0, signMicros: 0, verifyMicros: 0, hashMicros: 0 }
