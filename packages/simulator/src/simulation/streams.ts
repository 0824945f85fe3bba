import type { Random, RandomState } from '@quorate/primitives/random'

/** Creates the random streams of a simulator, and tracks them so that all can be reseeded at once. */
export class Streams {
  readonly #name: Random
  /** Every stream that was made, in order. */
  readonly #all: Random[]

  /** @param all the streams of the simulator so far */
  constructor(name: Random, all: Random[] = []) {
    this.#name = name
    this.#all = all
  }

  split(name: string): Random {
    const stream = this.#name.split(name)
    this.#all.push(stream)
    return stream
  }

  /** Streams whose names begin with this one. */
  under(name: string): Streams {
    return new Streams(this.#name.split(name), this.#all)
  }

  /** Reseeds every stream from this seed and the stream's name. */
  reseed(seed: number): void {
    for (const stream of this.#all) stream.become(stream.split(seed).state())
  }

  states(): RandomState[] {
    return this.#all.map((stream) => stream.state())
  }

  /** Restores the states that `states()` returned in an identical simulator. */
  become(states: readonly RandomState[]): void {
    for (const [i, stream] of this.#all.entries()) stream.become(states[i] as RandomState)
  }
}
