import type { WorkKind } from '../../messages/lockstep.ts'
import type { NodeSettings } from '../lockstep/adapter.ts'
import { SeededRandom } from '../lockstep/seeded-random.ts'
import type { HarnessLink } from './harness-link.ts'

/**
 * Each period has its own random numbers. A shrunk run then keeps the delays that are left, although it lacks earlier
 * work and its events have moved a little.
 */
const periodMicros = 100_000

/** What the plan says about the delays of a node's asynchronous work, and the random numbers for them. */
export class DelaySource {
  readonly typicalMicros: number
  readonly #kinds: readonly WorkKind[]
  readonly #link: HarnessLink
  readonly #seed: number
  #stream: { readonly period: number; readonly random: SeededRandom } | undefined

  constructor(link: HarnessLink, { seed, workDelays }: NodeSettings) {
    this.typicalMicros = workDelays?.typicalMicros ?? 0
    this.#kinds = workDelays?.kinds ?? []
    this.#link = link
    this.#seed = seed
  }

  appliesTo(kind: WorkKind): boolean {
    return this.#kinds.includes(kind)
  }

  /** A number from 0 up to, but not including, 1. */
  next(): number {
    const period = Math.floor(this.#link.monotonicMicros / periodMicros)
    if (this.#stream?.period !== period) {
      const seed = this.#seed + 2 ** 32 * (1 + (period % 2 ** 20))
      this.#stream = { period, random: new SeededRandom(seed) }
    }
    return this.#stream.random.next()
  }
}
