import type { CheckWorld } from '@quorate/protocol-api'

/** The nodes' initial fetches have arrived; a node's own block counts once its position is durable. */
const started = { opening: 'settled', positions: 'counted' } as const

/** Node 1 leads round 1, so a request there is committed after three rounds. */
const atLeader = [{ write: 'a', node: 1 }]
const atTwoNodes = [
  { write: 'a', node: 0 },
  { write: 'b', node: 1 },
]
const equivocatingLeader = {
  nodes: 4,
  commands: [
    { write: 'a', node: 1, copy: 'first' },
    { write: 'b', node: 1, copy: 'second' },
  ],
  twins: [{ node: 1, second: [2, 3], hears: 'at once' }],
  ...started,
} as const

/**
 * Worlds for the model checker. Four nodes send twelve messages in every round, so the complete searches have one
 * node down. The indirect rule needs six rounds: it is in the sampled world, and is tested on random DAGs.
 */
export const mysticetiWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes, a request, a lost message',
    nodes: 2,
    commands: atLeader,
    ...started,
    bounds: { losses: 1, timeouts: { fetch: 1 } },
  },
  {
    name: 'two nodes, a request, a crash, asynchronous disks',
    nodes: 2,
    commands: atLeader,
    ...started,
    disk: 'asynchronous',
    bounds: { crashes: 1 },
  },
  {
    name: 'two nodes, a second request, a checkpoint, a crash',
    nodes: 2,
    parameters: { checkpointRounds: 4, gcDepth: 2 },
    commands: atTwoNodes,
    ...started,
    opening: [{ settle: 'all' }, { put: 0 }, { settle: 'all' }],
    bounds: { crashes: 1 },
  },
  {
    name: 'four nodes, one down, a leader that equivocates, three rounds',
    ...equivocatingLeader,
    opening: [{ settle: 'all' }, { crash: 3 }, { put: 0 }, { put: 1 }],
    bounds: { restarts: 0 },
    atMost: { ownRound: 3 },
    // Without the twins there is no quorum.
    liveness: false,
  },
  {
    name: 'four nodes, the leader down, its slot is skipped',
    nodes: 4,
    commands: [{ write: 'a', node: 2 }],
    ...started,
    opening: [{ settle: 'all' }, { crash: 1 }, { put: 0 }, { settle: 'all' }],
    bounds: { restarts: 0, timeouts: { leader: 3 } },
    atMost: { ownRound: 3 },
  },
  {
    name: 'four nodes, a leader that equivocates, any timeouts, eight rounds',
    ...equivocatingLeader,
    bounds: { timeouts: { leader: 'any' } },
    atMost: { ownRound: 8 },
    large: true,
  },
]
