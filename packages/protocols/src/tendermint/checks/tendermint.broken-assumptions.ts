import type { BrokenAssumption } from '@quorate/protocol-api'

/** Each validator in turn loses power briefly. */
const powerCuts = Array.from({ length: 8 }, (_, i) => `crash:${i % 4}@${1_000 + 500 * i}ms+50ms`)

/** Scenarios just outside the assumptions: n > 3f by voting power, partial synchrony, and durable disks. */
export const tendermintBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'n = 3f',
    what: 'one of three validators sends a different block to each of the others, and both decide',
    scenario: {
      nodes: 3,
      byzantine: ['2=equivocates'],
      allowExcessFaults: true,
      for: '10s',
      expect: { verdict: 'violated', property: 'agreement' },
    },
    seeds: 3,
  },
  {
    name: 'f + 1 Byzantine validators',
    what: 'two Byzantine validators of four form a quorum with either of the others, so two blocks are decided',
    scenario: {
      nodes: 4,
      byzantine: ['2=equivocates', '3=equivocates'],
      allowExcessFaults: true,
      for: '10s',
      expect: { verdict: 'violated', property: 'agreement' },
    },
    seeds: 3,
  },
  {
    name: 'a third of the voting power at one validator',
    what: 'one Byzantine validator of four has three votes of six: the bound is on voting power, not on nodes',
    scenario: {
      nodes: 4,
      parameters: { heaviestWeight: 3 },
      byzantine: ['0=equivocates'],
      for: '10s',
      expect: { verdict: 'violated', property: 'agreement' },
    },
    seeds: 3,
  },
  {
    name: 'f + 1 silent validators',
    what: 'two validators of four are not a quorum: safety holds, but nothing is decided',
    scenario: {
      nodes: 4,
      byzantine: ['2=silent', '3=silent'],
      allowExcessFaults: true,
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
  {
    name: 'asynchrony',
    what: 'every message arrives after its timeout, so rounds continue without a decision',
    scenario: {
      network: 'wan',
      synchrony: 'async',
      faults: ['delay:5s@0s'],
      parameters: { timeoutDeltaMs: 1 },
      for: '60s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
  {
    name: 'a disk that ignores fsync',
    what: 'disks lose acknowledged writes in a power cut, so a validator forgets votes that others have counted',
    scenario: {
      network: 'zones',
      disk: '20ms',
      faults: ['disk-lies:all@0s', ...powerCuts],
      for: '10s',
      expect: { verdict: 'violated', property: 'vote durability' },
    },
    seeds: 20,
  },
]
