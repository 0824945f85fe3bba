import type { Block } from './block.ts'

type Anchor = (parent: Block, nowMs: number) => number

const medianOf =
  (count: number): Anchor =>
  (parent) => {
    const times = Float64Array.from(parent.latest(count), ({ timeMs }) => timeMs).sort()
    return times[times.length >> 1] ?? 0
  }

/** The times from which real chains measure their limits. The medians are those of Bitcoin and Monero. */
const anchors: readonly Anchor[] = [
  (_, nowMs) => nowMs,
  (parent) => parent.timeMs,
  medianOf(11),
  medianOf(60),
  () => 0,
]

/**
 * Guesses the earliest or the latest valid timestamp of a block from the limit of an earlier block. Two calls of the
 * rule `valid` confirm a guess, whereas a bisection takes about thirty.
 */
class TimestampLimit {
  /** The anchor of the last right guess is the first. */
  #guesses: { readonly anchor: Anchor; readonly offsetMs: number }[] = []

  /** @returns the valid timestamp that is nearest to `invalidMs` on its way to `validMs`, if a guess finds it */
  guess(
    parent: Block,
    nowMs: number,
    [invalidMs, validMs]: readonly [number, number],
    isValidAt: (timeMs: number) => boolean,
  ): number | undefined {
    const guesses = this.#guesses
    const inwards = Math.sign(validMs - invalidMs)
    for (const [index, one] of guesses.entries()) {
      const timeMs = one.anchor(parent, nowMs) + one.offsetMs
      const isBetween = (timeMs - invalidMs) * inwards > 0 && (validMs - timeMs) * inwards >= 0
      if (!isBetween || isValidAt(timeMs - inwards) || !isValidAt(timeMs)) continue
      if (index > 0) this.#guesses = [one, ...guesses.filter((other) => other !== one)]
      return timeMs
    }
    return undefined
  }

  learn(parent: Block, nowMs: number, limitMs: number): void {
    this.#guesses = anchors.map((anchor) => ({ anchor, offsetMs: limitMs - anchor(parent, nowMs) }))
  }
}

/** What the miners of one chain have learnt about its rule `valid`. */
export class TimestampLimits {
  /** For an honest miner whose clock is too early. Its own clock moves on with the timestamp. */
  readonly honest = new TimestampLimit()
  readonly earliest = new TimestampLimit()
  readonly latest = new TimestampLimit()
}
