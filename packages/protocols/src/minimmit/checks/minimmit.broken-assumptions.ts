import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumption n ≥ 5f + 1. */
export const minimmitBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'f + 1 silent nodes',
    what: 'two nodes of six are silent: the others still notarise block after block, but none gets five votes',
    scenario: {
      nodes: 6,
      byzantine: ['2=silent', '3=silent'],
      allowExcessFaults: true,
      for: '2s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
  {
    name: 'f + 1 Byzantine nodes',
    what: 'two nodes of six finalise a block with three of the others, and nullify its view with the fourth, which has timed out',
    scenario: {
      nodes: 6,
      byzantine: ['0=double-signs', '2=double-signs'],
      allowExcessFaults: true,
      network: 'wan',
      parameters: { deltaMs: 30 },
      for: '5s',
      expect: { verdict: 'violated', property: 'finalised views are exclusive' },
    },
    seeds: 3,
  },
]
