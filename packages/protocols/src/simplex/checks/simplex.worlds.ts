import type { CheckWorld } from '@quorate/protocol-api'

/** The leader of view 1 gets a request, after the nodes' initial messages have arrived. */
export const oneRequest = { commands: [{ write: 'a', node: 1 }], opening: 'settled' } as const

/** Each of the twins that play the leader of view 1 gets its own request. */
export const twinRequests = [
  { write: 'a', node: 1, copy: 'first' },
  { write: 'b', node: 1, copy: 'second' },
] as const

export const crashOfOneOfTwo: CheckWorld = {
  name: 'two nodes, a request, a crash, asynchronous disks',
  nodes: 2,
  ...oneRequest,
  disk: 'asynchronous',
  bounds: { crashes: 1 },
  atMost: { view: 2 },
}

/** A node times out, gets the notarisation after all, and times out again. */
export const lateNotarisation: CheckWorld = {
  name: 'two nodes, a request, two timeouts, two views',
  nodes: 2,
  ...oneRequest,
  bounds: { timeouts: { view: 2 } },
  atMost: { view: 2 },
}

/** Every node sends to every other, so an exhaustive search of four nodes needs one of them to be down. */
export const simplexWorlds: readonly CheckWorld[] = [
  lateNotarisation,
  {
    name: 'four nodes, the second leader down, a request',
    nodes: 4,
    commands: oneRequest.commands,
    opening: [{ settle: 'all' }, { crash: 2 }],
    bounds: { restarts: 0 },
  },
  {
    name: 'four nodes, the first leader as twins, the second down, two timeouts',
    nodes: 4,
    commands: twinRequests,
    twins: [{ node: 1, second: [3], hears: 'at once' }],
    opening: [{ settle: 'all' }, { crash: 2 }],
    bounds: { restarts: 0, timeouts: { view: 2 } },
    atMost: { view: 2 },
    // Without the twins there is no quorum.
    liveness: false,
  },
  {
    name: 'two nodes, a request, a timeout, three views',
    nodes: 2,
    ...oneRequest,
    bounds: { timeouts: { view: 1 } },
    atMost: { view: 3 },
  },
  crashOfOneOfTwo,
  {
    name: 'four nodes, the first leader as twins, three timeouts, three views',
    nodes: 4,
    commands: twinRequests,
    twins: [{ node: 1, second: [2, 3], hears: 'at once' }],
    opening: 'settled',
    bounds: { timeouts: { view: 3 } },
    atMost: { view: 3 },
    large: true,
  },
]

/** The smallest size at which 2f + 1 is less than n − f, with f > 0. */
export const fiveNodes: CheckWorld = {
  name: 'five nodes, a request',
  nodes: 5,
  ...oneRequest,
  atMost: { view: 2 },
}

export const forgedCertificates: CheckWorld = {
  name: 'four nodes, one of which forges certificates',
  nodes: 4,
  ...oneRequest,
  attackers: [{ node: 0, attack: 'forges-certificates', hears: 'at once' }],
  atMost: { view: 2 },
}
