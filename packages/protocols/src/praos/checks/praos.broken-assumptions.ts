import type { BrokenAssumption } from '@quorate/protocol-api'

const splitsForGood = { verdict: 'violated', property: 'finalised blocks agree' }

export const praosBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'a partition for more than k blocks',
    what: 'each side makes its own blocks final, and refuses the other side’s chain for ever',
    scenario: {
      parameters: { k: 10 },
      faults: ['partition:0,1,2|3,4,5@1min+20min'],
      expect: splitsForGood,
    },
    seeds: 1,
  },
  {
    name: 'k is too small',
    what: 'an attacker with a third of the stake keeps two branches level until both are final',
    scenario: {
      nodes: 3,
      parameters: { k: 2 },
      byzantine: ['0=nothing-at-stake'],
      expect: splitsForGood,
    },
    seeds: 5,
  },
  {
    name: 'a new node, and old keys that were not erased',
    what: 'the new node adopts a history that was rewritten with those keys, and then refuses the true one',
    scenario: {
      nodes: 4,
      parameters: { k: 5 },
      byzantine: ['0=long-range@20min'],
      faults: ['crash:3@0s+21min'],
      expect: splitsForGood,
    },
    seeds: 3,
  },
  {
    name: 'the nonce changes with every block',
    what: 'each secret block gives the attacker another lottery, so 37% of the stake outgrows the rest',
    scenario: {
      nodes: 2,
      stakes: [37, 63],
      parameters: { epochSlots: 1, activeSlotCoefficient: 0.2, attackDepth: 100 },
      byzantine: ['0=private-chain'],
      until: 110,
      workload: 'none',
      expect: { verdict: 'violated', property: 'chain quality' },
    },
    seeds: 3,
  },
]
