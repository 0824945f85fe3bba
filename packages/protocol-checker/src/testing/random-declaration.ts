import type { ChannelFaults, Channels, Protocol } from '@quorate/protocol-api'
import fc from 'fast-check'

/** The value of `maxFaulty`: a number, or the largest minority of the nodes. */
export type FaultLimit = number | 'minority'

export interface DeclaredRole {
  readonly name: string
  readonly counts: readonly number[]
  readonly crashes: 'recover' | 'stop' | 'never'
  readonly maxFaulty: FaultLimit
  readonly commands: readonly string[]
}

/** The nodes of a protocol without roles. */
interface DeclaredCluster {
  readonly defaultNodes: number | undefined
  readonly minNodes: number | undefined
  readonly crashes: 'recover' | 'stop'
  readonly maxFaulty: FaultLimit
}

/** A system model, and the settings with which a user checks it. It is plain data, so a failing test can print it. */
export interface Declaration {
  readonly family: 'crash' | 'byzantine'
  readonly nodes: { readonly roles: readonly DeclaredRole[] } | DeclaredCluster
  readonly channels: Channels
  readonly synchrony: Protocol['synchrony']
  readonly messagesSurviveSender: boolean
  readonly clocks: Protocol['clocks'] | undefined
  /** Whether the probe declares `defaultParameters`, which tell it the bound on delays. */
  readonly takesDelayBound: boolean
  /** With more faulty nodes than this, `brokenByFaulty` names a broken assumption. It is ignored with roles. */
  readonly loweredMaxFaulty?: number | undefined
  readonly longestOutageMicros?: number | undefined
  readonly recoveryMicros?: number | undefined
  /** Whether the probe leaves out each member whose value is the manual's default. */
  readonly omitsDefaults: boolean
  readonly readsClock: boolean
  /** The value of `--nodes`. */
  readonly userNodes: number | undefined
  /** The value of `--param batchSize`. */
  readonly userBatchSize: number | undefined
}

const optional = <T>(...values: T[]) => fc.constantFrom<T | undefined>(undefined, ...values)

const channels = fc.oneof(
  fc.constantFrom<Channels>('lossy', 'reliable', 'fifo'),
  fc.record<ChannelFaults>({ lose: fc.boolean(), duplicate: fc.boolean(), reorder: fc.boolean() }),
)

const clocks = fc.oneof(
  {
    arbitrary: fc.record({
      largestJumpMicros: fc.constantFrom(0, 500_000),
      largestDriftPpm: fc.constantFrom(0, 1_000, 200_000),
    }),
    weight: 3,
  },
  // A clock that drifts or jumps would leave any bound on its offset.
  {
    arbitrary: optional({ largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 5_000 }),
    weight: 2,
  },
)

function role(
  family: Declaration['family'],
  name: string,
  counts: readonly number[][],
  command: string,
): fc.Arbitrary<DeclaredRole> {
  return fc
    .record({
      counts: fc.constantFrom(...counts),
      crashes: fc.constantFrom('recover', 'stop', 'never'),
      maxFaulty: fc.constantFrom<FaultLimit>(0, 1, 'minority'),
      commands: fc.constantFrom([], [command]),
    })
    .filter(({ counts, crashes, maxFaulty }) => {
      const mayFail = maxFaulty === 1 || (maxFaulty === 'minority' && counts.some((n) => n >= 3))
      // `defineProtocol` refuses a role whose `crashes` contradicts its `maxFaulty`.
      return crashes === 'stop' ? mayFail : crashes === 'recover' || family !== 'crash' || !mayFail
    })
    .map((drawn) => ({ name, ...drawn }))
}

/** Only one role has several counts, so the size of a run determines the role of every node. */
function roles(family: Declaration['family']) {
  const controller = role(family, 'controller', [[1], [2]], 'configure')
  const store = role(family, 'store', [[2], [3], [3, 2], [3, 5]], 'put')
  const gateway = role(family, 'gateway', [[1]], 'put')
  return fc
    .oneof(fc.tuple(controller, store), fc.tuple(store, controller, gateway))
    .map((drawn) => ({ roles: drawn }))
}

const cluster: fc.Arbitrary<DeclaredCluster> = fc
  .record({
    defaultNodes: optional(2, 4, 5),
    minNodes: optional(2, 3),
    crashes: fc.constantFrom('recover', 'stop'),
    maxFaulty: fc.constantFrom<FaultLimit>(0, 1, 'minority'),
  })
  .filter(({ defaultNodes = 3, minNodes = 0 }) => minNodes <= defaultNodes)

/** A size that the declaration allows, and that is not its default size if it allows another. */
function otherSize(nodes: Declaration['nodes']): number {
  if (!('roles' in nodes)) return (nodes.defaultNodes ?? 4) + 1
  return nodes.roles.reduce((sum, { counts }) => sum + (counts.at(-1) as number), 0)
}

export const randomDeclaration: fc.Arbitrary<Declaration> = fc
  .constantFrom('crash', 'crash', 'byzantine')
  .chain((family) =>
    fc.record({
      family: fc.constant(family),
      nodes: fc.oneof({ arbitrary: roles(family), weight: 2 }, { arbitrary: cluster, weight: 1 }),
      channels,
      synchrony: fc.constantFrom('synchronous', 'partially synchronous', 'asynchronous'),
      messagesSurviveSender: fc.constantFrom(false, false, true),
      clocks,
      takesDelayBound: fc.constantFrom(true, true, false),
      recoveryMicros: fc.constantFrom(undefined, undefined, undefined, 90_000_000),
      omitsDefaults: fc.boolean(),
      readsClock: fc.constantFrom(true, true, false),
      setsNodes: fc.constantFrom(false, false, false, true),
      userBatchSize: optional(7),
      longestOutageMicros: fc.constantFrom(undefined, undefined, undefined, 300_000),
      loweredMaxFaulty: fc.constantFrom(undefined, undefined, 0, 1),
    }),
  )
  .map(({ setsNodes, ...drawn }) => ({
    ...drawn,
    userNodes: setsNodes ? otherSize(drawn.nodes) : undefined,
  }))
