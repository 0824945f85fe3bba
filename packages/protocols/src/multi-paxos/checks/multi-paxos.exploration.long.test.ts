import { testShortestCounterexamples } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { multiPaxos } from '../multi-paxos.declaration.ts'

describe('a planted bug of Multi-Paxos is found by a shortest counterexample, in a large search', () => {
  testShortestCounterexamples(multiPaxos, [['lowest-ballot', 'chosen values are stable', 14]])
})
