import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumptions: n > 3f, signatures and partial synchrony. */
export const hotStuffBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'n = 3f',
    what: 'one node of three is silent, and every quorum needs it: nothing is committed',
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
    what: 'two nodes of four run as twins and form a quorum with either of the others, so one view has two quorum certificates',
    scenario: {
      nodes: 4,
      byzantine: ['2=twins:1min', '3=twins:1min'],
      allowExcessFaults: true,
      for: '10s',
      expect: { verdict: 'violated', property: 'certificate uniqueness' },
    },
    seeds: 20,
  },
  {
    name: 'no GST',
    what: 'an adversary delays messages at will: view after view times out, but safety holds',
    scenario: {
      nodes: 4,
      synchrony: 'partial:1h',
      for: '60s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 3,
  },
]
