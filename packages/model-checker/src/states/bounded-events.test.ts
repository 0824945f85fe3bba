import { expect, test } from 'vitest'
import { explore } from '../search/exploration.ts'
import { randomWorld } from '../testing/random-world.ts'

test('a node that the opening has crashed restarts, though the bounds allow no crash', () => {
  const statesWith = (restarts: number) =>
    explore({
      ...randomWorld(2),
      invariants: [],
      settled: [],
      disk: 'instant',
      opening: [{ crash: 0 }],
      bounds: { restarts, depth: 1 },
    }).uniqueStates
  expect(statesWith(1)).toBeGreaterThan(statesWith(0))
})
