import { expect, test } from 'vitest'
import { outcomeOf, testRuns } from '../../simplex/testing/protocol-tests.ts'
import { minimmit } from '../minimmit.declaration.ts'

testRuns(minimmit)

test('both halves of an even split keep changing views, and they commit again once it heals', () => {
  const faults = ['partition:0,1,2|3,4,5@1s+20s']
  expect(outcomeOf({ protocol: 'minimmit', network: 'wan', faults, for: '40s' })).toBe('held')
})
