import type { AnyNode } from '@quorate/protocol-api'
import { Exploration } from '../search/exploration.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { renamingsOf } from '../symmetry/renamings.ts'
import { stateTexts } from './state-text.ts'

/**
 * Counts the orbits of a world's states by exploring all of them. The first state of each orbit is formatted
 * under every permutation of the nodes, and those texts identify the other states of the orbit.
 */
export function countOrbits<N extends AnyNode>(
  options: ExploreOptions<N>,
  interchangeable: readonly number[],
): { readonly orbits: number; readonly states: number } {
  const exploration = new Exploration<N>(options)
  exploration.advance(Number.POSITIVE_INFINITY)
  const { setup, space } = exploration.graph()
  const textOf = stateTexts(setup, space)
  const renamings = renamingsOf(interchangeable, options.nodes)
  const identity = Array.from({ length: options.nodes }, (_, node) => node)
  const seen = new Set<string>()
  let orbits = 0
  for (let state = 0; state < space.states.count; state += 1) {
    if (seen.has(textOf(state, identity))) continue
    orbits += 1
    for (const renaming of renamings) seen.add(textOf(state, renaming))
  }
  return { orbits, states: space.states.count }
}
