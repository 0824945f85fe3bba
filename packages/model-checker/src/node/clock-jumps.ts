import { type Micros, maxOf, type NodeId } from '@quorate/protocol-api'

/** The jumps of a world's clocks. Each clock jumps at most once, as soon as it has passed a given time. */
export class ClockJumps {
  readonly #jumpMicros: readonly number[]
  readonly #afterMicros: Micros
  /** All clocks begin this far from 0, since a real clock that is set back does not become negative. */
  readonly #startMicros: Micros

  constructor(jumpMicros: readonly number[] = [], afterMicros: Micros = 0) {
    this.#jumpMicros = jumpMicros
    this.#afterMicros = afterMicros
    this.#startMicros = maxOf(
      jumpMicros.map((micros) => -micros),
      0,
    )
  }

  get exist(): boolean {
    return this.#jumpMicros.some((micros) => micros !== 0)
  }

  /** What a node reads when its clock has run for this long. */
  reading(node: NodeId, elapsedMicros: Micros): Micros {
    const jumpMicros = elapsedMicros > this.#afterMicros ? this.#jumpMicros[node] : 0
    return this.#startMicros + elapsedMicros + (jumpMicros ?? 0)
  }
}
