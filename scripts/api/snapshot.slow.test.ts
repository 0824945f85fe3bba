import { expect, test } from 'vitest'
import { apiChanges } from './api-changes.ts'
import { snapshots } from './snapshot.ts'

test('the public API equals its committed snapshot', () => {
  const { committed, current } = snapshots()
  const advice = [
    'The public API differs from scripts/api/public-api.txt:',
    ...apiChanges(committed, current),
    'Make sure that existing programs still compile and work, then run: npm run api',
  ]
  // Compares a boolean, since a diff of the two texts would bury the list of changes.
  expect(current === committed, `${advice.join('\n')}\n`).toBe(true)
})
