import type { BrokenAssumption } from '../../../model/index.ts'

/** One step outside of the model of both clocks: a crash undoes an event that others have heard of. */
export const logicalClocksBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'a disk that is lost',
    what: 'A process that comes back with an empty disk counts its events again, and others have heard of them.',
    scenario: {
      faults: ['disk-loss:1@1s+100ms'],
      for: '3s',
      expect: { verdict: 'violated', property: 'event durability' },
    },
    seeds: 3,
  },
  {
    name: 'a disk that lies',
    what: 'A disk that says it has written, and has not, lets messages leave whose sending a crash undoes.',
    scenario: {
      faults: ['disk-lies:1@500ms', 'crash:1@1s+100ms'],
      for: '3s',
      expect: { verdict: 'violated', property: 'event durability' },
    },
    seeds: 3,
  },
]
