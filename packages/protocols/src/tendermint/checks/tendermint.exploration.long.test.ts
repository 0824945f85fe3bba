import { testShortestCounterexamples } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { tendermint } from '../tendermint.declaration.ts'

describe('a planted bug of Tendermint is found by a shortest counterexample, in a large search', () => {
  testShortestCounterexamples(tendermint, [
    ['lock-ignored', 'one precommitted value per height', 11],
  ])
})
