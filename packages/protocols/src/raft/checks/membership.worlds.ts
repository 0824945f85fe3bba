import type { CheckWorld, NodeId } from '@quorate/protocol-api'
import { firstLeader, successor } from './raft.openings.ts'

/** Submits a membership change to a server. */
function configure(node: NodeId, voters: NodeId[], learners: NodeId[] = []) {
  return { command: { kind: 'configure', voters, learners }, node }
}

/** One AppendEntries in flight to each follower: pipelining multiplies the states, and other worlds have it. */
const stopAndWait = { maxAppendsInFlight: 1 }

/** Learners, joint consensus and leadership transfer (§3.10, chapter 4). */
export const membershipWorlds: readonly CheckWorld[] = [
  {
    name: 'a write and a read while a learner is promoted',
    nodes: 3,
    parameters: { initialVoters: 2, initialLearners: 1, ...stopAndWait },
    commands: [configure(0, [0, 1, 2]), { write: 'a', node: 0 }, { read: true, node: 2 }],
    opening: [...firstLeader, { put: 0 }],
  },
  {
    name: 'joint consensus: two new servers replace the leader, with a crash',
    liveness: true,
    nodes: 3,
    parameters: { initialVoters: 1, ...stopAndWait },
    commands: [configure(0, [1, 2]), { write: 'a', node: 0 }],
    opening: firstLeader,
    bounds: { crashes: 1 },
  },
  {
    name: 'joint consensus: three voters become one, during an election',
    liveness: true,
    nodes: 3,
    parameters: stopAndWait,
    commands: [configure(0, [0], [1])],
    opening: firstLeader,
    bounds: { timeouts: { election: 3 } },
  },
  {
    name: 'two servers, the leader removes itself, with a lost message and a crash',
    liveness: true,
    nodes: 2,
    parameters: stopAndWait,
    commands: [configure(0, [1])],
    opening: firstLeader,
    bounds: { losses: 1, crashes: 1 },
  },
  {
    name: 'a write and a membership change, a snapshot after each entry, a crash',
    liveness: true,
    nodes: 3,
    parameters: { snapshotEntries: 1, trailingEntries: 0, ...stopAndWait },
    commands: [configure(0, [0, 1], [2]), { write: 'a', node: 0 }],
    opening: firstLeader,
    bounds: { crashes: 1 },
  },
  {
    name: 'four servers, a membership change at an old and at a new leader',
    nodes: 4,
    parameters: stopAndWait,
    commands: [configure(0, [0, 2, 3]), configure(1, [1, 2, 3])],
    opening: [...firstLeader, ...successor(1, 2, 3)],
  },
  {
    name: 'two membership changes at once, which must be answered',
    nodes: 3,
    parameters: { initialVoters: 2, ...stopAndWait },
    commands: [configure(0, [0, 2]), configure(0, [0], [1, 2])],
    opening: firstLeader,
    answered: true,
  },
  {
    name: 'a new leader overwrites a membership change',
    liveness: true,
    nodes: 3,
    parameters: { snapshotEntries: 2, trailingEntries: 0, ...stopAndWait },
    commands: [configure(0, [0, 1], [2]), configure(1, [1, 2])],
    opening: [...firstLeader, ...successor(1, 2)],
  },
  {
    name: 'a leadership transfer and a write, which must be answered',
    nodes: 3,
    commands: [
      { command: { kind: 'transfer', to: 1 }, node: 0 },
      { write: 'a', node: 0 },
    ],
    opening: [...firstLeader, { put: 1 }],
    answered: true,
  },
  {
    name: 'a write during a leadership transfer, with a crash',
    nodes: 3,
    commands: [
      { command: { kind: 'transfer' }, node: 0 },
      { write: 'a', node: 0 },
    ],
    opening: firstLeader,
    bounds: { timeouts: { transfer: 1 }, crashes: 1 },
  },
]
