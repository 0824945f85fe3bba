import type { BrokenAssumption } from '@quorate/protocol-api'

const smallSamples = { k: 3, alphaPreference: 2, alphaConfidence: 2, beta: 2 }

export const snowballBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'samples that are too small',
    what: 'with k = 3 and β = 2, correct nodes decide different colours by chance alone',
    scenario: { parameters: smallSamples, expect: { verdict: 'violated', property: 'agreement' } },
    seeds: 5,
  },
  {
    name: 'an attacker that knows the split',
    what: 'with 18% of the stake it votes for the smaller side, so the population never tips and nobody decides',
    scenario: {
      nodes: 83,
      stakes: [18, ...new Array<number>(82).fill(1)],
      byzantine: ['0=balances'],
      network: 'zones',
      for: '200ms',
      expect: { verdict: 'inconclusive', property: 'termination' },
    },
    seeds: 5,
  },
]

export const snowmanBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'samples that are too small',
    what: 'with k = 3 and β = 2, each side of a partition is soon lucky enough to accept its own block',
    scenario: {
      parameters: smallSamples,
      faults: ['partition:0,1,2,3,4|5,6,7,8,9@5s+1min'],
      expect: { verdict: 'violated', property: 'finalised blocks agree' },
    },
    seeds: 1,
  },
  {
    name: '30% of the stake is offline',
    what: 'fewer than half of the polls succeed, so twenty in a row never do and no block is accepted',
    scenario: {
      faults: ['crash:0,1,2@0s'],
      awaits: 'final',
      for: '1min',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
]
