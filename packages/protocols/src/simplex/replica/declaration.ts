import type { Protocol } from '@quorate/protocol-api'
import { defaultDelta } from './parameters.ts'
import type { Replica } from './replica.ts'

const leads = (node: Replica): boolean => node.leaderOf(node.view) === node.host.self

/** The parts of their declarations that Simplex and Minimmit have in common. */
export const replicaDeclaration = {
  family: 'byzantine',
  shape: 'log',
  faults:
    'f nodes are Byzantine but cannot forge signatures; all crash and recover; messages are lost, duplicated and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  finality: 'immediate',
  roles: ['leader', 'replica'],
  defaultParameters: defaultDelta,
  roleOf: (node) => (leads(node) ? 'leader' : 'replica'),
  leader: 'leader',
  statusOf(node) {
    const isLeader = leads(node)
    // A replica that has timed out no longer follows the leader of its view.
    const leader = isLeader || !node.timedOut ? node.leaderOf(node.view) : undefined
    return { isLeader, leader, term: node.view, appliedIndex: node.lastIndex }
  },
  executedBatches: ({ executed, lastIndex }) => ({ batches: executed.height, entries: lastIndex }),
} satisfies Partial<Protocol<Replica>>
