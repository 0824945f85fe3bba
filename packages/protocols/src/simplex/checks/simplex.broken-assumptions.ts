import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumptions: n > 3f and partial synchrony. */
export const simplexBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'n = 3f',
    what: 'one node of three is silent, and every quorum needs it: no view ends',
    scenario: {
      nodes: 3,
      byzantine: ['2=silent'],
      allowExcessFaults: true,
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
  {
    name: 'f + 1 Byzantine nodes',
    what: 'two nodes of four run as twins and form a quorum with either of the others, so one view has two notarised blocks',
    scenario: {
      nodes: 4,
      byzantine: ['2=twins:1min', '3=twins:1min'],
      allowExcessFaults: true,
      network: 'wan',
      for: '5s',
      expect: { verdict: 'violated', property: 'notarisation uniqueness' },
    },
    seeds: 20,
  },
  {
    name: 'no GST',
    what: 'an adversary delays messages at will: views time out before they are finalised, but safety holds',
    scenario: {
      nodes: 4,
      synchrony: 'partial:1h',
      network: 'wan',
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 3,
  },
]
