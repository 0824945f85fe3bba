import type { Trigger } from '@quorate/protocol-api'
import type { MultiPaxos } from '../multi-paxos.ts'

export const multiPaxosTriggers: readonly Trigger<MultiPaxos>[] = [
  {
    name: 'promised',
    what: 'An acceptor promises a higher ballot.',
    level: (node) => node.promised,
  },
  {
    name: 'snapshot-begun',
    what: 'A node starts to write a snapshot, its own or another’s.',
    level: (node) => Math.max(node.snapshot?.slot ?? 0, node.pendingSnapshot?.snapshot.slot ?? 0),
  },
  {
    name: 'read-requested',
    what: 'The leader starts a round of heartbeats to confirm reads.',
    level: (node) => node.confirmingRound,
  },
  {
    name: 'catch-up-begun',
    what: 'A replica requests slots that it lacks.',
    level: (node) => node.askedThrough,
  },
]
