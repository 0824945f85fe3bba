import { scaled } from '@quorate/primitives/testing/scaled'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { expect, test } from 'vitest'
import { Exploration } from '../search/exploration.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { randomWorld } from '../testing/random-world.ts'

/** Returns the first states in discovery order, and the number of transitions that were skipped. */
function searched(options: ExploreOptions) {
  let saved = 0
  class Counting extends Exploration<AnyNode> {
    override reached(next: number, added: boolean): void {
      if (next < 0) saved += 1
      super.reached(next, added)
    }
  }
  const search = new Counting(options)
  search.advance(300)
  const { states } = search.graph().space
  const vectors = Array.from({ length: states.count }, (_, state) =>
    states.wordsOf(state).subarray(states.start(state), states.stop(state)).join(),
  )
  return { saved, found: { vectors, result: search.result() } }
}

test('a search finds the same states in the same order as one that builds every transition', () => {
  let saved = 0
  for (let seed = 1; seed <= scaled(20); seed += 1) {
    const quick = searched(randomWorld(seed))
    const plain = searched({ ...randomWorld(seed), constraint: () => true })
    expect(plain.saved).toBe(0)
    expect(quick.found, `seed ${seed}`).toEqual(plain.found)
    saved += quick.saved
  }
  expect(saved).toBeGreaterThan(1000)
})
