import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the model of both clocks: a crash undoes an event that others know of. */
export const logicalClocksBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'a lost disk',
    what: 'A process that restarts with an empty disk reuses event numbers that others have seen.',
    scenario: {
      faults: ['disk-loss:1@1s+100ms'],
      for: '3s',
      expect: { verdict: 'violated', property: 'event durability' },
    },
    seeds: 3,
  },
  {
    name: 'a disk that ignores fsync',
    what: 'A disk acknowledges writes before they are durable, so a crash undoes the send of a delivered message.',
    scenario: {
      faults: ['disk-lies:1@500ms', 'crash:1@1s+100ms'],
      for: '3s',
      expect: { verdict: 'violated', property: 'event durability' },
    },
    seeds: 3,
  },
]
