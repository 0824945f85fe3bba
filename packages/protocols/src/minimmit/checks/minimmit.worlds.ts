import type { CheckWorld, OpeningEvent } from '@quorate/protocol-api'
import { crashOfOneOfTwo, oneRequest, twinRequests } from '../../simplex/checks/simplex.worlds.ts'

/** All have voted. Node 0 has five votes and commits, and all other messages are lost. */
const onlyOneCommits: readonly OpeningEvent[] = [
  { settle: 'all' },
  { put: 0 },
  ...[0, 2, 3, 4, 5].map((to) => ({ deliver: [1, to] }) as const),
  ...[1, 2, 3, 4].map((from) => ({ deliver: [from, 0] }) as const),
  { lose: 'all' },
]

const afterOneCommit: CheckWorld = {
  name: 'six nodes, of which one has committed, and a timeout',
  nodes: 6,
  commands: oneRequest.commands,
  opening: onlyOneCommits,
  bounds: { timeouts: { view: 1 } },
  atMost: { view: 2 },
}

/** Enough timeouts for a nullification, if nodes that have voted were to send `nullify`. */
export const timeoutsAfterOneCommit: CheckWorld = {
  ...afterOneCommit,
  name: 'six nodes, of which one has committed, and three timeouts',
  bounds: { timeouts: { view: 3 } },
}

/** Node 0 may time out before the proposal arrives. */
export const earlyTimeout: CheckWorld = {
  name: 'six nodes, two requests, a timeout',
  nodes: 6,
  commands: [...oneRequest.commands, { write: 'b', node: 0 }],
  opening: 'settled',
  bounds: { timeouts: { view: 1 } },
  atMost: { view: 2 },
}

/** With fewer than six nodes, f = 0: one vote ends a view, and a commit needs all. */
export const minimmitWorlds: readonly CheckWorld[] = [
  {
    name: 'three nodes, a request, a timeout',
    nodes: 3,
    ...oneRequest,
    bounds: { timeouts: { view: 1 } },
    atMost: { view: 2 },
  },
  afterOneCommit,
  crashOfOneOfTwo,
  {
    name: 'six nodes, the first leader as twins, three timeouts, three views',
    nodes: 6,
    commands: twinRequests,
    twins: [{ node: 1, second: [3, 4, 5], hears: 'at once' }],
    opening: 'settled',
    bounds: { timeouts: { view: 3 } },
    atMost: { view: 3 },
    large: true,
  },
]
