// How often a replica hashes its state. Commands wait during a hash, so each interval is a multiple of `costMs`, the
// time that the latest hash took. For example, a state that takes 20 ms to hash is compared once per second.

/** The interval for a small state, whose hash costs almost nothing. */
export const minIntervalMs = 250

/** The interval between two comparisons, as a multiple of the cost of a hash. */
const costMultiples = {
  /** Hashing takes at most 2% of the time. */
  regular: 50,
  /** Calls, a snapshot or a backup are waiting. Peers would skip more frequent requests: see `takeUnlessBusy`. */
  urgent: 6,
}

/** The time after which a replica requests the next comparison, if commands have run since the last one. */
export function comparisonIntervalMs(
  costMs: number,
  urgency: keyof typeof costMultiples,
  isLeader: boolean,
): number {
  const intervalMs = Math.max(minIntervalMs, costMultiples[urgency] * costMs)
  // One request serves all replicas. Followers wait longer, and step in for a leader whose release makes no requests.
  return isLeader ? intervalMs : 2 * intervalMs
}

/** The interval while answers wait for a peer to vouch. Each of them waits anew, so there is no minimum. */
export function vouchingIntervalMs(costMs: number): number {
  return costMultiples.urgent * costMs
}

/** Without commands, only a bug in the program can change the state, so it is hashed a tenth as often. */
export function idleIntervalMs(costMs: number): number {
  return 10 * Math.max(minIntervalMs, costMultiples.regular * costMs)
}

/** How long a comparison waits for a lagging peer: two seconds to catch up, and time for two regular hashes. */
export function maxPeerWaitMs(costMs: number): number {
  return 2_000 + 2 * costMultiples.regular * costMs
}

const outcomeCheckIntervalMs = 1_000

/** Whether to compare the outcomes of commands now. That is worthwhile only if states are compared much less often. */
export function isOutcomeCheckDue(sinceLastCheckMs: number, stateIntervalMs: number): boolean {
  return stateIntervalMs >= 2 * outcomeCheckIntervalMs && sinceLastCheckMs >= outcomeCheckIntervalMs
}
