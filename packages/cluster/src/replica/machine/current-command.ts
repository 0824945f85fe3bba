import { secureRandom } from '@quorate/operating-system/secure-random'
import { Random } from '@quorate/protocol-api'

/**
 * The time and the random numbers that a command may use in place of the clock and `Math.random`. They are the same on
 * every replica, and they stay the same when the log is replayed.
 */
export interface CurrentCommand {
  /** When the command was called, in milliseconds since 1970. It is never less than the time of an earlier command. */
  readonly timeMs: number
  /** Random numbers, generated from a 53-bit seed in the command's log entry. Do not use them for secrets. */
  readonly random: Random
}

/** What a caller writes into an entry for `currentCommand`. Releases up to 0.5 leave it out. */
export interface Stamp {
  readonly timeMs?: number
  readonly seed?: number
}

export function newSeed(): number {
  return Math.floor(secureRandom() * 2 ** 21) * 2 ** 32 + secureRandom() * 2 ** 32
}

let current: CommandContext | undefined

/**
 * The time and the random numbers of the command or the migration that is running.
 * @throws Error if it is called outside a command or a migration
 */
export function currentCommand(): CurrentCommand {
  if (current) return current
  throw new Error(
    'currentCommand() works only while a replica or testMachine runs a command or a migration. Elsewhere, use Date.now() and Math.random()',
  )
}

/** One run of a command. */
export class CommandContext implements CurrentCommand {
  /**
   * The latest time that a command has read. It advances only when one does, so a machine that never asks for the time
   * has nothing to save.
   */
  latestTimeMs: number
  readonly #stamp: Stamp
  #random: Random | undefined

  constructor(stamp: Stamp, latestTimeMs: number) {
    this.#stamp = stamp
    this.latestTimeMs = latestTimeMs
  }

  get timeMs(): number {
    this.latestTimeMs = Math.max(this.latestTimeMs, this.#stamp.timeMs ?? 0)
    return this.latestTimeMs
  }

  get random(): Random {
    this.#random ??= new Random(this.#stamp.seed ?? 0)
    return this.#random
  }
}

export function runAsCommand<T>(context: CommandContext, run: () => T): T {
  const outer = current
  current = context
  try {
    return run()
  } finally {
    current = outer
  }
}
