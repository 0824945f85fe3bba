import type { CheckWorld, NodeId, OpeningEvent } from '@quorate/protocol-api'

const two = {
  nodes: 2,
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 1 },
  ],
} as const

/**
 * The primary equivocates between replicas 1 and 2 on one side and replica 3 on the other. Every other split
 * is symmetric to this one, or trivial.
 */
export const equivocatingPrimary: CheckWorld = {
  name: 'four replicas, a primary as twins: one for two of them, one for the third',
  large: true,
  nodes: 4,
  commands: [
    { write: 'a', node: 0, copy: 'first' },
    { write: 'b', node: 0, copy: 'second' },
  ],
  twins: [{ node: 0, second: [3], hears: 'at once' }],
}

/**
 * A backup equivocates between the primary and the other backups. The twin that the backups see never gets
 * the pre-prepare, so it sends them no prepare.
 */
export const equivocatingBackup: CheckWorld = {
  name: 'four replicas, a backup as twins: one for the primary, one for the others',
  large: true,
  nodes: 4,
  commands: [{ write: 'a', node: 0 }],
  twins: [{ node: 3, second: [0], hears: 'at once' }],
}

/** A client's request, known to every backup, each of which waits for it. */
const asked = [
  { write: 'a', node: 0, client: 0 },
  { write: 'c', node: 1, client: 1 },
  { write: 'c', node: 2, client: 1 },
  { write: 'c', node: 3, client: 1 },
] as const
const backupsWait = [{ put: 1 }, { put: 2 }, { put: 3 }] as const

/**
 * A view change among four replicas, one of them faulty. Explores every interleaving from the moment when the
 * primary of view 0 falls silent. Two replicas time out by themselves.
 */
function viewChange(name: string, before: readonly OpeningEvent[]): CheckWorld {
  return {
    name: `four replicas, a view change: ${name}`,
    nodes: 4,
    commands: asked,
    opening: [{ settle: 'all' }, ...before, { crash: 0 }, ...backupsWait],
    bounds: { restarts: 0, timeouts: { viewChange: 2 } },
    atMost: { view: 1 },
  }
}

export const twoHaveExecuted = viewChange('a primary that falls silent once two have executed', [
  { put: 0 },
  { settle: [0, 1, 2] },
])

/** A view change in which a replica that has executed denies it. It is the faulty one: the primary is slow. */
export const pastDenied: CheckWorld = {
  ...viewChange('one of two that have executed omits its prepared certificates', [
    { put: 0 },
    { settle: [0, 2, 3] },
  ]),
  attackers: [{ node: 3, attack: 'omits-prepared', hears: 'at once' }],
}

/** Pre-prepares have reached two backups; their prepares have reached each other; nobody has committed. */
const twoHavePrepared = viewChange('a primary that falls silent once two have prepared', [
  { put: 0 },
  { deliver: [0, 1] },
  { deliver: [0, 2] },
  { deliver: [1, 2] },
  { deliver: [2, 1] },
  { lose: 'all' },
])

/**
 * Replica 3 is slow, and the three others are a quorum: one of them is Byzantine, and receives messages at
 * once.
 */
function threeOfFour(node: NodeId, attack: string, world: Partial<CheckWorld>): CheckWorld {
  return {
    name: `four replicas, one of them slow, and replica ${node} ${attack.replace('-', ' ')}`,
    nodes: 4,
    commands: [{ write: 'a', node: 0 }],
    attackers: [{ node, attack, hears: 'at once' }],
    opening: [{ crash: 3 }],
    // Without the Byzantine replica there is no quorum.
    liveness: false,
    ...world,
    bounds: { restarts: 0, ...world.bounds },
  }
}

export const forgedRequests = threeOfFour(0, 'forges-requests', {})

/** One batch is being ordered, and two requests are waiting for the next one. */
export const swappedBatches = threeOfFour(0, 'swaps-batches', {
  parameters: { maxInFlight: 1 },
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 0 },
    { write: 'c', node: 0 },
  ],
  opening: [
    { crash: 3 },
    { put: 0 },
    { put: 1 },
    { put: 2 },
    { settle: [0, 1], others: 'late' },
    { settle: [0, 2], others: 'late' },
    { settle: [1, 2], others: 'late' },
    { settle: [0, 2], others: 'late' },
  ],
})

/**
 * Two of the three others have executed a request in view 0, whose primary is slow; the next primary is
 * Byzantine.
 */
function byzantineSuccessor(attack: string, what: string): CheckWorld {
  return {
    name: `four replicas, a view change whose primary ${what}`,
    nodes: 4,
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 1, client: 5 },
      { write: 'b', node: 2, client: 5 },
      { write: 'b', node: 3, client: 5 },
    ],
    attackers: [{ node: 1, attack, hears: 'at once' }],
    opening: [{ put: 0 }, { settle: [0, 1, 2] }, { crash: 0 }, { put: 1 }, { put: 2 }, { put: 3 }],
    bounds: { restarts: 0, timeouts: { viewChange: 2 } },
  }
}

export const forgedNewView = byzantineSuccessor('forges-new-view', 'forges the new view')
export const forgedViewChanges = byzantineSuccessor('forges-view-changes', 'forges view changes')

/**
 * A view change after replicas 2 and 3 have executed and the primary has become slow. Replica 2 forges its
 * past.
 */
function forgedPast(attack: string, what: string): CheckWorld {
  return {
    ...viewChange(`one of three forges ${what}`, [{ put: 0 }, { settle: [0, 2, 3] }]),
    parameters: { checkpointInterval: 2, logWindow: 4 },
    attackers: [{ node: 2, attack, hears: 'at once' }],
  }
}

export const forgedCheckpoint = forgedPast('forges-view-change-checkpoint', 'a checkpoint')
export const forgedPrepared = forgedPast('forges-prepared', 'prepared certificates')

/**
 * View 1 has begun and executed a request; two replicas are about to leave it for view 2, whose primary is
 * Byzantine.
 */
export const reusedViewChanges: CheckWorld = {
  name: 'four replicas, a second view change whose primary reuses those of the first',
  nodes: 4,
  commands: [
    ...[1, 2, 3].map((node) => ({ write: 'a', node, client: 0 })),
    ...[0, 3].map((node) => ({ write: 'b', node, client: 1 })),
  ],
  attackers: [{ node: 2, attack: 'reuses-view-changes', hears: 'at once' }],
  opening: [
    { settle: 'all' },
    { put: 0 },
    { put: 1 },
    { put: 2 },
    { timeout: 'viewChange', node: 2 },
    { timeout: 'viewChange', node: 3 },
    { settle: 'all' },
    { put: 3 },
    { put: 4 },
  ],
  bounds: { timeouts: { viewChange: 2 } },
  atMost: { view: 2 },
}

/** A replica that sends its status is offered a forged checkpoint. */
export const forgedCheckpoints: CheckWorld = {
  name: 'four replicas, one of which forges a checkpoint',
  large: true,
  nodes: 4,
  parameters: { checkpointInterval: 2, logWindow: 4 },
  commands: [{ write: 'a', node: 0 }],
  attackers: [{ node: 3, attack: 'forges-checkpoints', hears: 'at once' }],
}

/** A checkpoint is stable at three replicas, and all messages to replica 3 are delayed. */
export const reusedNumbers: CheckWorld = {
  name: 'four replicas, a primary that reuses sequence numbers',
  large: true,
  nodes: 4,
  parameters: { checkpointInterval: 1, logWindow: 2, maxInFlight: 1 },
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 0 },
  ],
  attackers: [{ node: 0, attack: 'reuses-sequence-numbers', hears: 'at once' }],
  opening: [{ settle: [0, 1, 2] }, { put: 0 }, { settle: [0, 1, 2], others: 'late' }, { put: 1 }],
}

/**
 * Replica 3 alone has committed, and is slow from then on. The two that prepared with it have lost power
 * and restarted, so their view changes report only what their disks hold.
 */
export const powerCut: CheckWorld = {
  name: 'four replicas, one has committed, and two lose power before a view change',
  large: true,
  nodes: 4,
  commands: [
    { write: 'a', node: 0, client: 0 },
    { write: 'c', node: 0, client: 1 },
    { write: 'c', node: 1, client: 1 },
    { write: 'c', node: 2, client: 1 },
  ],
  opening: [
    { settle: 'all' },
    { put: 0 },
    { deliver: [0, 1] },
    { deliver: [0, 3] },
    { deliver: [1, 0] },
    { deliver: [3, 0] },
    { deliver: [1, 3] },
    { deliver: [3, 1] },
    { deliver: [0, 3] },
    { deliver: [1, 3] },
    { crash: 3 },
    { crash: 0 },
    { restart: 0 },
    { crash: 1 },
    { restart: 1 },
    { lose: 'all' },
    { put: 1 },
    { put: 2 },
    { put: 3 },
  ],
  bounds: { restarts: 0, timeouts: { viewChange: 2 } },
  atMost: { view: 1 },
}

/** Replica 3 has missed a whole window, and learns of it from the others' status. */
const stateTransfer: CheckWorld = {
  name: 'four replicas, one of which fetches a checkpoint, and one sends wrong state',
  nodes: 4,
  parameters: { checkpointInterval: 1, logWindow: 2, maxInFlight: 1, statePartBytes: 8 },
  commands: [{ write: 'a', node: 0 }],
  attackers: [{ node: 1, attack: 'sends-wrong-state' }],
  draws: [0.25, 0.75],
  opening: [{ settle: 'all' }, { put: 0 }, { settle: [0, 1, 2] }, { crash: 3 }, { restart: 3 }],
  bounds: { timeouts: { status: 1 }, crashes: 1 },
  liveness: true,
}

/** Replica 3 has missed a request, and asks replica 0 for help. Replica 1 shows what it should execute. */
const malformedProofs: CheckWorld = {
  name: 'four replicas, one of which is behind, and one sends malformed proofs',
  nodes: 4,
  parameters: { checkpointInterval: 2, logWindow: 4 },
  commands: [{ write: 'a', node: 0 }],
  attackers: [{ node: 0, attack: 'sends-malformed-proofs', hears: 'at once' }],
  opening: [{ put: 0 }, { settle: [0, 1, 2] }, { crash: 2 }, { crash: 3 }, { restart: 3 }],
  bounds: { restarts: 0 },
}

const malformedNewViews = byzantineSuccessor(
  'sends-malformed-new-views',
  'sends malformed new views',
)

/** Sequence number 2 is stable and 3 is prepared, so the new view must begin between them. */
const afterCheckpoint: CheckWorld = {
  name: 'four replicas, a view change after a stable checkpoint',
  nodes: 4,
  parameters: { checkpointInterval: 2, logWindow: 4 },
  commands: [
    ...['a', 'b', 'c'].map((write) => ({ write, node: 0 })),
    ...[2, 3].map((node) => ({ write: 'd', node, client: 3 })),
  ],
  opening: [
    ...[0, 1, 2].flatMap((put): OpeningEvent[] => [{ put }, { settle: 'all' }]),
    { crash: 0 },
    { put: 3 },
    { put: 4 },
  ],
  bounds: { restarts: 0, timeouts: { viewChange: 2 } },
  atMost: { view: 1 },
}

/**
 * Replica 3 alone has prepared one batch in view 0, and the others have executed another in view 1.
 * The change to view 2 sees both certificates, and must choose the later one.
 */
const conflictingCertificates: CheckWorld = {
  name: 'four replicas, a second view change with prepared certificates of two views',
  nodes: 4,
  commands: [
    { write: 'a', node: 0, client: 0 },
    { write: 'b', node: 1, client: 1 },
    { write: 'b', node: 2, client: 1 },
    { write: 'c', node: 2, client: 2 },
  ],
  opening: [
    { settle: 'all' },
    { put: 0 },
    { deliver: [0, 2] },
    { deliver: [0, 3] },
    { deliver: [2, 3] },
    { lose: 'all' },
    { put: 1 },
    { put: 2 },
    { timeout: 'viewChange', node: 1 },
    { timeout: 'viewChange', node: 2 },
    { settle: [0, 1, 2] },
    { crash: 1 },
    { put: 3 },
  ],
  bounds: { restarts: 0, timeouts: { viewChange: 2 } },
  atMost: { view: 2 },
}

/** Too large to explore exhaustively, but random walks reach combinations that the smaller worlds lack. */
const everything: CheckWorld = {
  name: 'four replicas, a primary that equivocates, checkpoints, view changes and crashes',
  large: true,
  nodes: 4,
  parameters: { checkpointInterval: 2, logWindow: 2, maxInFlight: 1 },
  commands: [
    { write: 'a', node: 'all' },
    { write: 'b', node: 'all' },
    { write: 'c', node: 0, copy: 'second' },
  ],
  twins: [{ node: 0, second: [3] }],
  opening: 'settled',
  bounds: { timeouts: { viewChange: 5, status: 2 }, crashes: 1 },
}

/** Worlds for the model checker: the three phases, view changes and equivocation. */
export const pbftWorlds: readonly CheckWorld[] = [
  {
    name: 'two replicas, two requests and a view change',
    ...two,
    bounds: { timeouts: { viewChange: 1 } },
  },
  {
    name: 'one replica, two requests, a crash, asynchronous disks',
    nodes: 1,
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 0 },
    ],
    bounds: { crashes: 1, timeouts: { status: 1 } },
    disk: 'asynchronous',
  },
  { name: 'three replicas and one request', nodes: 3, commands: [{ write: 'a', node: 0 }] },
  {
    name: 'two replicas, two requests, a view change and a crash',
    ...two,
    bounds: { timeouts: { viewChange: 1 }, crashes: 1 },
  },
  viewChange('a primary that is silent from the start', []),
  pastDenied,
  twoHavePrepared,
  twoHaveExecuted,
  equivocatingPrimary,
  equivocatingBackup,
  forgedRequests,
  swappedBatches,
  forgedNewView,
  forgedViewChanges,
  forgedCheckpoint,
  forgedPrepared,
  reusedViewChanges,
  forgedCheckpoints,
  reusedNumbers,
  powerCut,
  stateTransfer,
  malformedProofs,
  malformedNewViews,
  afterCheckpoint,
  conflictingCertificates,
  everything,
]
