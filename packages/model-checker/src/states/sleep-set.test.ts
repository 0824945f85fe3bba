import { scaled } from '@quorate/primitives/testing/scaled'
import { expect, test, vi } from 'vitest'
import { Exploration } from '../search/exploration.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { StateTable } from '../tables/state-table.ts'
import { randomWorld } from '../testing/random-world.ts'

/** Returns the first states in discovery order, and the number of successors that were looked up. */
function searched(options: ExploreOptions) {
  const lookUp = vi.spyOn(StateTable.prototype, 'enterCandidate')
  const search = new Exploration(options)
  search.advance(300)
  const built = lookUp.mock.calls.length
  lookUp.mockRestore()
  const { space, setup } = search.graph()
  const states = Array.from({ length: space.states.count }, (_, state) => [
    setup.nodes.map((_, slot) => space.local(state, slot)),
    space.inFlight(state),
    space.history(state),
  ])
  return { built, found: { states, result: search.result() } }
}

test('a search finds the same states in the same order as one that builds every transition', () => {
  let saved = 0
  for (let seed = 1; seed <= scaled(20); seed += 1) {
    const quick = searched(randomWorld(seed))
    const plain = searched({ ...randomWorld(seed), constraint: () => true })
    expect(quick.found, `seed ${seed}`).toEqual(plain.found)
    saved += plain.built - quick.built
  }
  expect(saved).toBeGreaterThan(1000)
})
