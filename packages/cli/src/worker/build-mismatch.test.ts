import { expect, test } from 'vitest'
import { buildMismatch } from './build-mismatch.ts'

const builtIn = { id: '1.0.0+aa', files: [] }
const mine = { id: '1.0.0+aa+11', files: ['./mine.ts'] }

test('a worker serves its own build', () => {
  expect(buildMismatch(mine, { ...mine })).toBeUndefined()
})

test.each([
  [{ ...mine, id: '1.0.0+bb+11' }, mine, 'needs quorate 1.0.0+bb, and this worker is 1.0.0+aa:'],
  [builtIn, mine, 'start the worker without --protocol'],
  [mine, builtIn, 'start the worker with --protocol ./mine.ts'],
  [mine, { id: '1.0.0+aa+22', files: ['mine.ts'] }, 'start the worker with --protocol ./mine.ts'],
  [mine, { ...mine, id: '1.0.0+aa+22' }, 'has another version of ./mine.ts'],
])('a worker says what to change if %j is needed and it has %j', (needed, own, advice) => {
  expect(buildMismatch(needed, own)).toContain(advice)
})
