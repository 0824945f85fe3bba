import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import { StateSpace } from '../states/state-space.ts'
import type { Symmetry } from '../symmetry/symmetry.ts'
import type { Step } from '../world/step.ts'

/** The required end of a path, in the last of the given orbits. */
interface Destination {
  /** The vector of the wanted state. If absent, any state of the orbit will do. */
  readonly state: Int32Array | undefined
  /** Whether to add one more step, in which the protocol throws. */
  readonly throws: boolean
}

/**
 * Turns a path of orbit representatives into a real path. The representatives are not successors of each
 * other, because nodes may be renumbered after each step. But every state of an orbit has a step into the
 * next orbit, so a real path can be followed from the initial state. It ends in some state of the last orbit.
 * If a different state is wanted, a permutation maps one to the other. Applying it to the whole path gives a
 * path again, because the permutation fixes the initial state.
 */
export function pathThroughOrbits<N extends AnyNode>(
  setup: SearchSetup<N>,
  orbits: readonly Int32Array[],
  { state, throws }: Destination,
): Step[] {
  const symmetry = setup.symmetry as Symmetry<N>
  const walk = new Walk({ ...setup, symmetry: undefined })
  const run = [walk.first()]
  for (const orbit of orbits.slice(1)) {
    const found = walk.follow(run.at(-1) as Int32Array, (next) => {
      return equalWords(orbitOf(symmetry, next), orbit)
    })
    run.push(found.state)
  }
  const images = state ? imagesThatEndIn(symmetry, run, state) : run
  const steps = images.slice(1).map((image, i) => {
    return walk.follow(images[i] as Int32Array, (next) => equalWords(next, image)).step
  })
  return throws ? [...steps, walk.throwing(images.at(-1) as Int32Array)] : steps
}

function imagesThatEndIn<N extends AnyNode>(
  symmetry: Symmetry<N>,
  run: readonly Int32Array[],
  end: Int32Array,
): readonly Int32Array[] {
  const last = run.at(-1) as Int32Array
  if (equalWords(last, end)) return run
  for (const permutation of symmetry.permutations) {
    const imageOf = (state: Int32Array) => permutation.imageOf(state)
    if (equalWords(imageOf(last), end)) return run.map(imageOf)
  }
  throw new Error('no permutation leads from one state of an orbit to another')
}

function orbitOf<N extends AnyNode>(symmetry: Symmetry<N>, state: Int32Array): Int32Array {
  const canonical = state.slice()
  symmetry.canonise(canonical)
  return canonical
}

function equalWords(left: Int32Array, right: Int32Array): boolean {
  return left.length === right.length && left.every((word, i) => word === right[i])
}

/** Real states, and the steps between them. */
class Walk<N extends AnyNode> {
  readonly #space: StateSpace<N>

  constructor(setup: SearchSetup<N>) {
    this.#space = new StateSpace(setup)
    this.#space.begin({ reached: () => {}, threw: () => {} })
  }

  first(): Int32Array {
    return this.#space.vector(0)
  }

  /** The first step from a state to one that `isWanted` accepts. */
  follow(
    from: Int32Array,
    isWanted: (state: Int32Array) => boolean,
  ): { readonly state: Int32Array; readonly step: Step } {
    let found: { readonly state: Int32Array; readonly step: Step } | undefined
    this.#space.expand(this.#space.intern(from), {
      reached: (next) => {
        if (found) return
        const state = this.#space.vector(next)
        if (isWanted(state)) found = { state, step: this.#space.step() }
      },
      threw: () => {},
    })
    if (!found) throw new Error('no step leads into the next orbit')
    return found
  }

  /** The first step from a state in which the protocol throws. */
  throwing(from: Int32Array): Step {
    let step: Step | undefined
    this.#space.expand(this.#space.intern(from), {
      reached: () => {},
      threw: () => {
        step ??= this.#space.step()
      },
    })
    if (!step) throw new Error('no step throws here')
    return step
  }
}
