import { uptime } from 'node:os'
import type { Micros } from '@quorate/protocol-api'

/** The clocks of a machine, in milliseconds. */
export interface MachineClocks {
  /** Time since the process started. It is monotonic, and stands still while the machine sleeps. */
  awakeMs(): number
  /** Time since the machine started, including sleep. It costs a system call or two. */
  uptimeMs(): number
  /** The uptime advances in steps of at most this size. */
  readonly uptimeResolutionMs: number
  /** Time since 1970, as set on the machine. */
  wallMs(): number
}

/** The clocks may drift apart by this much without a sleep or a change of the time. */
const toleranceMs = 100
/** A safety margin on each measured sleep, which is inexact. A lease that expires too early does no harm. */
const marginMs = 20

/**
 * Microseconds since 1970 by a clock that never goes back: the machine's time when the process
 * started, and a monotonic count from there. A later step of the machine's time does not move it,
 * unless the uptime is too coarse to tell the step from a sleep: on macOS, it may then gain a second or two.
 *
 * Unlike Node.js's own count, it includes the time that the machine sleeps: otherwise a leader that
 * wakes up would trust a lease that has long ended. A virtual machine that is paused from outside
 * cannot notice it.
 */
export class MonotonicClock {
  readonly #clocks: MachineClocks
  readonly #originMs: number
  #uptimeAheadMs: number
  /** Changes when the machine has slept or its time was set. The uptime distinguishes the two cases. */
  #wallAheadMs: number
  #sleptMs = 0

  constructor(clocks: MachineClocks) {
    this.#clocks = clocks
    const awakeMs = clocks.awakeMs()
    this.#wallAheadMs = clocks.wallMs() - awakeMs
    this.#originMs = this.#wallAheadMs
    this.#uptimeAheadMs = clocks.uptimeMs() - awakeMs
  }

  micros(): Micros {
    const awakeMs = this.#clocks.awakeMs()
    const wallAheadMs = this.#clocks.wallMs() - awakeMs
    if (Math.abs(wallAheadMs - this.#wallAheadMs) > toleranceMs) {
      const uptimeAheadMs = this.#clocks.uptimeMs() - awakeMs
      this.#noteJump(wallAheadMs - this.#wallAheadMs, uptimeAheadMs - this.#uptimeAheadMs)
      this.#wallAheadMs = wallAheadMs
      this.#uptimeAheadMs = uptimeAheadMs
    }
    return Math.floor((this.#originMs + awakeMs + this.#sleptMs) * 1_000)
  }

  #noteJump(wallJumpMs: number, uptimeJumpMs: number): void {
    const { uptimeResolutionMs } = this.#clocks
    // A sleep moves both clocks alike, and the wall clock measures it more exactly.
    if (wallJumpMs > 0 && Math.abs(wallJumpMs - uptimeJumpMs) <= uptimeResolutionMs + marginMs)
      this.#sleptMs += wallJumpMs + marginMs
    // The time was set. If the machine has also slept, the uptime bounds the length of that sleep.
    else if (uptimeJumpMs > uptimeResolutionMs + toleranceMs)
      this.#sleptMs += uptimeJumpMs + uptimeResolutionMs + marginMs
  }
}

const clock = new MonotonicClock({
  awakeMs: () => performance.now(),
  uptimeMs: () => uptime() * 1_000,
  // libuv counts whole seconds on macOS and the BSDs, hundredths on Linux, and ticks of 16 ms on Windows.
  uptimeResolutionMs: ['linux', 'win32'].includes(process.platform) ? 16 : 1_000,
  wallMs: () => Date.now(),
})

/** The time of this machine, by a `MonotonicClock`. */
export function monotonicMicros(): Micros {
  return clock.micros()
}
