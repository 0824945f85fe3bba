import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'

/**
 * Which messages of a synchronous network take the whole of Δ: none, all, some that are drawn one by one, or all on
 * some links. The others arrive at once.
 */
export const delayPatterns = ['fast', 'slow', 'mixed', 'links'] as const
export type DelayPattern = (typeof delayPatterns)[number]

/**
 * "At once" is the next microsecond. So the timers that are due together all fire before a message from one of them
 * arrives, as in lockstep rounds, and a crash can still come in between.
 */
const minDelayMicros = 1

/** Draws the delays of a synchronous network from the two ends of their range, where a wrong timeout shows. */
export class ExtremeDelays {
  readonly #pattern: DelayPattern
  readonly #boundMicros: Micros
  readonly #nodes: number
  readonly #random: Random
  readonly #isLinkSlow = new Map<number, boolean>()

  constructor(pattern: DelayPattern, boundMicros: Micros, nodes: number, random: Random) {
    this.#pattern = pattern
    this.#boundMicros = boundMicros
    this.#nodes = nodes
    this.#random = random
  }

  /** Clients are always fast, since a protocol in rounds assumes that all nodes have their inputs from the start. */
  draw(from: number, to: number): Micros {
    const isSlow = Math.max(from, to) < this.#nodes && this.#isSlow(from * this.#nodes + to)
    return isSlow ? this.#boundMicros : Math.min(minDelayMicros, this.#boundMicros)
  }

  #isSlow(link: number): boolean {
    switch (this.#pattern) {
      case 'fast':
        return false
      case 'slow':
        return true
      case 'mixed':
        return this.#random.bernoulli(0.5)
      case 'links': {
        const isSlow = this.#isLinkSlow.get(link) ?? this.#random.bernoulli(0.5)
        this.#isLinkSlow.set(link, isSlow)
        return isSlow
      }
    }
  }
}
