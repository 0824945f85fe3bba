import { Random } from '@quorate/protocol-api'
import { CommandContext } from './current-command.ts'

// The leader chooses a migration's time and seed at the switch, so a preview can only guess them. Previews with very
// different guesses show whether a value depends on the guess.

const secondMs = 1_000
/** Every unit of a date changes within this time. */
const oddDayMs = (((24 + 1) * 60 + 1) * 60 + 1) * secondMs + 1

/** The first guess is an ordinary one. The others have later times, and very low or very high random numbers. */
export const guesses = [
  { delayMs: 0, seed: 0, highBits: undefined },
  { delayMs: oddDayMs, seed: 1, highBits: 0 },
  { delayMs: 400 * oddDayMs, seed: 2, highBits: 0xfff },
] as const

export interface Guess {
  readonly delayMs: number
  readonly seed: number
  readonly highBits: number | undefined
}

/** Takes the place of a guess with which the migration throws. A correct migration may reject a time far ahead. */
export function ordinaryGuess({ seed }: Guess): Guess {
  return { delayMs: seed * (secondMs + 1), seed, highBits: undefined }
}

/** A loop that draws until it finds an unused number must end, so later draws are ordinary ones. */
const maxExtremeDraws = 100_000

/** The context of a migration that runs for a preview. */
export class GuessedContext extends CommandContext {
  /** Whether the migration has asked for the time or for random numbers. */
  isUsed = false
  readonly #random: Random

  constructor({ delayMs, seed, highBits }: Guess, nowMs: number, latestTimeMs: number) {
    super({ timeMs: Math.max(nowMs, latestTimeMs) + delayMs }, latestTimeMs)
    this.#random = highBits === undefined ? new Random(seed) : new ExtremeRandom(seed, highBits)
  }

  override get timeMs(): number {
    this.isUsed = true
    return super.timeMs
  }

  override get random(): Random {
    this.isUsed = true
    return this.#random
  }
}

/** Draws numbers with the same twelve highest bits. Two seeds would often give the same result for `below(2)`. */
class ExtremeRandom extends Random {
  readonly #highBits: number
  #draws = 0

  constructor(seed: number, highBits: number) {
    super(seed)
    this.#highBits = highBits
  }

  override nextUint32(): number {
    const word = super.nextUint32()
    this.#draws += 1
    return this.#draws > maxExtremeDraws ? word : ((this.#highBits << 20) | (word >>> 12)) >>> 0
  }
}
