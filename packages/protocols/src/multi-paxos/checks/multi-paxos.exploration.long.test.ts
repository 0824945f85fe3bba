import { describe } from 'vitest'
import { testShortestCounterexamples } from '../../../model-checker/testing/world-tests.ts'
import { multiPaxos } from '../multi-paxos.protocol.ts'

describe('a planted bug of Multi-Paxos is found by a shortest counterexample, in a large search', () => {
  testShortestCounterexamples(multiPaxos, [['lowest-ballot', 'chosen values are stable', 14]])
})
