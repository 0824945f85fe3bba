import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumptions: less than a third is Byzantine, stakes are fixed, the network is timely. */
export const gasperBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'a third of the stake is Byzantine',
    what: 'it votes on both sides of a partition, so both finalise; the violation lists the slashable validators',
    scenario: {
      nodes: 3,
      byzantine: ['2=votes-on-both-sides'],
      faults: ['partition:0|1,2@1min'],
      for: '20min',
      expect: { verdict: 'violated', property: 'finalised checkpoints agree' },
    },
    seeds: 1,
  },
  {
    name: 'a long partition',
    what: 'on each side the inactivity leak drains the other side’s stake, so both finalise, and nobody is slashable',
    scenario: {
      faults: ['partition:0,1|2,3@1min'],
      parameters: { inactivityPenaltyQuotient: 128 },
      for: '1h',
      expect: { verdict: 'violated', property: 'finalised checkpoints agree' },
    },
    seeds: 1,
  },
  {
    name: 'bouncing after two bad epochs',
    what: 'once two epochs have failed, 30% of the stake can justify two branches in turn for ever, so nothing is finalised',
    scenario: {
      stakes: [25, 25, 20, 30],
      byzantine: ['3=bouncing'],
      faults: ['partition:0,1,3|2@192s+192s'],
      parameters: { validators: 160, shuffleSeed: 0 },
      for: '1h',
      expect: { verdict: 'violated', property: 'finality resumes' },
    },
    seeds: 1,
  },
]
