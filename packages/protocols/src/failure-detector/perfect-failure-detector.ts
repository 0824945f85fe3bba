/**
 * The perfect failure detector P of Chandra and Toueg (1996), section 2: in a synchronous system.
 *
 * Model: processes crash permanently, any number of them. No message is lost, none takes longer than a known
 * bound Δ, and clocks drift apart by a known rate at most. So a process that is silent for a heartbeat
 * interval plus Δ has crashed.
 *
 *   Strong completeness: eventually every process that crashed is permanently suspected by every process
 *   that did not.
 *   Strong accuracy: nobody is suspected before it crashes.
 *
 * One message later than Δ is enough to cause a false suspicion, which is never revoked.
 */

import type { NodeId } from '@quorate/protocol-api'
import { FailureDetector } from './failure-detector.ts'

/** Tasks 1 and 2 of ◊P, with a timeout that is never too short. */
export class PerfectFailureDetector extends FailureDetector {
  /** Task 3 does nothing, because every suspicion is correct. */
  override onSuspectAlive(_q: NodeId): void {}
}

/**
 * The timeout, in ticks, that is never wrong: two heartbeats of a process arrive at most their interval plus
 * Δ apart. Two more ticks allow for tick alignment and clock drift.
 */
export function certainTimeoutTicks(
  heartbeatTicks: number,
  boundMicros: number,
  tickMicros: number,
): number {
  return heartbeatTicks + Math.ceil(boundMicros / tickMicros) + 2
}
