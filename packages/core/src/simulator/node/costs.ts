/** The time that things take a simulated node, so that throughput and saturation mean something. */
export interface Costs {
  /** Handling one message, request or reply. */
  readonly messageMicros: number
  readonly signMicros: number
  readonly verifyMicros: number
  readonly hashMicros: number
}

/** A server of today: Ed25519 and SHA-256 in native code, a message handled in a few microseconds. */
export const defaultCosts: Costs = {
  messageMicros: 5,
  signMicros: 30,
  verifyMicros: 80,
  hashMicros: 1,
}

/** Nothing takes time but the network and the disk. */
export const noCosts: Costs = { messageMicros: 0, signMicros: 0, verifyMicros: 0, hashMicros: 0 }
