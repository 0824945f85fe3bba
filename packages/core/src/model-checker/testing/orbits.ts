import type { AnyNode } from '../../model/index.ts'
import { Exploration } from '../search/exploration.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { renamingsOf } from '../symmetry/renamings.ts'
import { stateTexts } from './state-text.ts'

/**
 * Counts the orbits of a world's states by exploring all of them. Each state is formatted under every
 * permutation of the nodes, and the smallest text identifies its orbit.
 */
export function countOrbits<N extends AnyNode>(
  options: ExploreOptions<N>,
  interchangeable: readonly number[],
): { readonly orbits: number; readonly states: number } {
  const exploration = new Exploration<N>(options)
  exploration.advance(Number.POSITIVE_INFINITY)
  const { setting, space } = exploration.graph()
  const textOf = stateTexts(setting, space)
  const renamings = renamingsOf(interchangeable, options.nodes)
  const orbits = new Set<string>()
  for (let state = 0; state < space.states.count; state += 1) {
    orbits.add(renamings.map((renaming) => textOf(state, renaming)).sort()[0] as string)
  }
  return { orbits: orbits.size, states: space.states.count }
}
