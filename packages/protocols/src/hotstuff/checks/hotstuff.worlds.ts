import type { CheckWorld } from '@quorate/protocol-api'

/** The nodes' initial messages have arrived; votes count once their positions are durable. */
const started = { opening: 'settled', positions: 'counted' } as const

/** Worlds for the model checker: one request's blocks, votes and certificates, timeouts, and equivocation. */
export const hotStuffWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes, a request, a crash, a timeout, asynchronous disks',
    nodes: 2,
    commands: [{ write: 'a', node: 0 }],
    ...started,
    disk: 'asynchronous',
    bounds: { crashes: 1, timeouts: { view: 1 } },
    atMost: { curView: 3 },
  },
  {
    name: 'four nodes, the first leader as twins, two requests',
    nodes: 4,
    commands: [
      { write: 'a', node: 1, copy: 'first' },
      { write: 'b', node: 1, copy: 'second' },
    ],
    twins: [{ node: 1, second: [2, 3], hears: 'at once' }],
    ...started,
  },
  {
    name: 'four nodes, a request, no timeout',
    nodes: 4,
    commands: [{ write: 'a', node: 1 }],
    ...started,
  },
  {
    name: 'two nodes, two requests, two timeouts, five views',
    nodes: 2,
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 1 },
    ],
    ...started,
    bounds: { timeouts: { view: 2 } },
    atMost: { curView: 5 },
  },
]

/** The first leader proposes what a client did not ask for, in the client's name. */
export const forgedRequests: CheckWorld = {
  name: 'four nodes, a leader that forges requests',
  nodes: 4,
  commands: [{ write: 'ab', node: 1 }],
  attackers: [{ node: 1, attack: 'forges-requests', hears: 'at once' }],
  ...started,
}

/** Every node has the same pending request. */
const allAsked = {
  nodes: 4,
  commands: [0, 1, 2, 3].map((node) => ({ write: 'a', node, client: 0 })),
  positions: 'counted',
  opening: [{ settle: 'all' }, { put: 0 }, { put: 2 }, { put: 3 }, { put: 1 }],
} as const

/** The first leader proposes two blocks. A node that times out broadcasts its vote. */
export const equivocation: CheckWorld = {
  ...allAsked,
  name: 'four nodes, a leader that equivocates, two timeouts',
  attackers: [{ node: 1, attack: 'equivocates', hears: 'at once' }],
  bounds: { timeouts: { view: 2 } },
  atMost: { curView: 2 },
}

/** The second leader forges a certificate for a hidden block by repeating its own vote. */
export const paddedCertificates: CheckWorld = {
  ...allAsked,
  name: 'four nodes, a leader that pads certificates, three timeouts',
  attackers: [{ node: 2, attack: 'pads-certificates', hears: 'at once' }],
  bounds: { timeouts: { view: 3 } },
  atMost: { curView: 3 },
}
