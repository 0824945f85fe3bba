import type { Trigger } from '@quorate/protocol-api'
import type { Raft } from '../raft.ts'

export const raftTriggers: readonly Trigger<Raft>[] = [
  {
    name: 'configuration-appended',
    what: 'The leader appends a configuration entry.',
    level: ({ role, configurationIndex, termStart }) =>
      role === 'leader' && configurationIndex >= termStart ? configurationIndex : 0,
  },
  {
    name: 'configuration-committed',
    what: 'The leader commits a configuration entry.',
    level: ({ role, configurations, commitIndex, termStart }) => {
      const committed = configurations.findLast(({ index }) => index <= commitIndex)?.index ?? 0
      return role === 'leader' && committed >= termStart ? committed : 0
    },
  },
  {
    name: 'joint-entered',
    what: 'A joint configuration comes into force at a server.',
    level: (raft) => raft.isJoint,
  },
  {
    name: 'snapshot-begun',
    what: 'A server starts to write a snapshot, its own or the leader’s.',
    level: (raft) => Math.max(raft.snapshotIndex, raft.pendingSnapshot?.snapshot.index ?? 0),
  },
  {
    name: 'read-requested',
    what: 'A server asks for a read index.',
    level: (raft) => raft.readBatch,
  },
  {
    name: 'transfer-begun',
    what: 'The leader starts to transfer its leadership.',
    level: (raft) => raft.transfer !== undefined,
  },
]
