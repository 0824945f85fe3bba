import type { Micros } from '@quorate/protocol-api'
import type { FaultInjector } from '../../state/fault-injector.ts'

// The nodes and times in this file are those of `homeScene`. `first-visit.slow.test.ts` holds the texts against the run.

/** One stop of the tour: what the user sees there, and what to try next. */
export interface Stop {
  readonly title: string
  readonly text: string
  /** The last stop has no suggestion. */
  readonly suggestion?: Suggestion
}

export interface Suggestion {
  readonly label: string
  /** Absent if the user only lets time pass. */
  inject?(injector: FaultInjector): void
  /** The time of the next stop. */
  readonly untilMicros: Micros
  /** How long the user watches the run play to the next stop. */
  readonly playSeconds: number
}

/** By this time there is a leader, and the logs have entries. */
export const tourStartMicros = 1_600_000

export const stops: readonly Stop[] = [
  {
    title: 'Five servers keep the same log.',
    text: 'The log is a list of commands: k1=2 sets a key, and no-op does nothing. The servers run Raft: server 1 is the leader, and the others copy its entries. What if the leader fails?',
    suggestion: {
      label: 'Crash the leader',
      inject: (injector) => injector.crash(1),
      untilMicros: 3_470_000,
      playSeconds: 8,
    },
  },
  {
    title: 'Server 0 is the new leader.',
    text: 'Its timer, the grey arc, ran out first, so it asked for votes and won a majority. That began term 2, which has a new colour. The log of server 1 has fallen behind.',
    suggestion: {
      label: 'Restart server 1',
      inject: (injector) => injector.restart(1),
      untilMicros: 3_680_000,
      playSeconds: 3,
    },
  },
  {
    title: 'Server 1 has caught up.',
    text: 'It follows the new leader, which sent it the missing entry. What if the network splits, and the leader can reach only one other server?',
    suggestion: {
      label: 'Partition the network',
      inject: (injector) =>
        injector.cut([
          [0, 1],
          [2, 3, 4],
        ]),
      untilMicros: 4_190_000,
      playSeconds: 5,
    },
  },
  {
    title: 'The leader cannot commit.',
    text: 'An entry is committed, or final, once a majority has stored it. Only two of the five servers have the new entries, so those entries stay dashed. What will the other three do?',
    suggestion: { label: 'Keep waiting', untilMicros: 6_400_000, playSeconds: 9 },
  },
  {
    title: 'The majority continues.',
    text: 'Its three servers elected server 2 for term 3. The clients sent their unconfirmed commands again, and server 2 committed them. Entries 5 and 6 now conflict.',
    suggestion: {
      label: 'Heal the network',
      inject: (injector) => injector.heal(),
      untilMicros: 6_610_000,
      playSeconds: 4,
    },
  },
  {
    title: 'The dashed entries are discarded.',
    text: 'Servers 0 and 1 replaced them with the new leader’s entries. No committed entry was lost. In the full lab you can rewind this run, inject your own faults and try other protocols.',
  },
]
