import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumptions: n > 3f and partial synchrony. */
export const mysticetiBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'n = 3f',
    what: 'one node of three is silent, and every round needs its block: the DAG stops at round 1',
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
    what: 'two nodes of four run as twins and build a separate DAG with each of the others, which then decide a slot differently',
    scenario: {
      nodes: 4,
      byzantine: ['2=twins:1min', '3=twins:1min'],
      faults: ['partition:0|1@0s+5s'],
      allowExcessFaults: true,
      for: '5s',
      expect: { verdict: 'violated', property: 'slot agreement' },
    },
    seeds: 20,
  },
  {
    name: 'no GST',
    what: 'an adversary delays messages at will: requests wait without bound, but safety holds',
    scenario: {
      nodes: 4,
      synchrony: 'partial:1h',
      for: '60s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 3,
  },
]
