import { hasOnlyOwnCommands, hasOwnCommands } from '@quorate/properties/specification/own-commands'
import type { Protocol } from '@quorate/protocol-api'
import {
  type ClusterSizes,
  maxSearchedNodes,
} from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasStoredSets } from './configurations.ts'
import { hasDefaultGoal, hasDerivedWorlds, type WorldKind } from './deep-worlds.ts'
import { membershipStrategy, viewStrategies } from './strategies.ts'

/** A kind of world, the strategy, and its weight in the sharing of steps. */
export type Entry<Kind = WorldKind> = readonly [kind: Kind, strategy: number, weight: number]

/** A kind of world for any protocol. */
interface AnyKind extends Omit<WorldKind, 'nodes'> {
  /** How many nodes it has more than the smallest cluster that tolerates a fault. */
  readonly moreNodes: number
}

const crashes = { moreNodes: 0, crashes: true }
const unsynced = { ...crashes, unsyncedWrites: true }
const sessions = { ...crashes, sessions: true, smallCounts: true }

/** The smallest cluster comes first, since its runs are easiest to read. */
const withCrashes: readonly Entry<AnyKind>[] = [
  [{ ...sessions, reads: true }, 2, 1],
  [crashes, 1, 3.5],
  [{ ...unsynced, smallCounts: true }, 0, 3],
  [{ ...sessions, ...unsynced }, 3, 1],
  [crashes, 1, 3.5],
  [{ ...crashes, moreNodes: 1, membership: true }, 0, 0.7],
  [{ ...unsynced, moreNodes: 2 }, 2, 0.7],
  [{ ...crashes, reads: true }, 2, 3],
  [{ ...crashes, moreNodes: 2, membership: true }, 0, 3],
  [unsynced, 3, 3],
  [{ ...crashes, moreNodes: 1, reads: true }, 3, 1.5],
  [{ moreNodes: 0 }, 0, 2.5],
  [{ ...crashes, moreNodes: 2, reads: true }, 2, 2.5],
  [{ ...sessions, moreNodes: 2, reads: true }, 2, 0.5],
  [{ ...crashes, smallCounts: true }, 1, 2],
]

/** Two changes of one member each lead to disjoint quorums only in a cluster of four or more. */
const withConfigurations: readonly Entry<AnyKind>[] = [
  [{ ...crashes, moreNodes: 1, membership: true }, 3, 5],
  [{ ...crashes, moreNodes: 1, membership: true }, 0, 4],
]

/** Some changes go wrong only in a small cluster, and others need several spare nodes, or a snapshot. */
const withChanges: readonly Entry<AnyKind>[] = [
  [{ ...crashes, moreNodes: 1, membership: true }, membershipStrategy, 2],
  [{ ...crashes, membership: true }, membershipStrategy, 1.2],
  [{ ...crashes, moreNodes: 1, membership: true, smallCounts: true }, membershipStrategy, 1.2],
  [{ ...crashes, moreNodes: 2, membership: true, reads: true }, membershipStrategy, 1.5],
]

const twin = (node: number, more: Partial<AnyKind> = {}) => ({
  moreNodes: 0,
  twin: node,
  ...more,
})
const lying = (node: number, more: Partial<AnyKind> = {}) => twin(node, { lies: true, ...more })

/** In most protocols node 0 or node 1 leads the first view, and the others lead the next views. */
const withTwins: readonly Entry<AnyKind>[] = [
  [lying(0), 0, 0.4],
  [lying(1), 0, 0.4],
  [twin(2, { ...sessions, ...unsynced, reads: true }), 1, 0.4],
  [lying(3), 1, 0.4],
  [lying(1, { moreNodes: 1 }), 0, 0.5],
  [lying(0, { moreNodes: 2 }), 1, 0.5],
  [twin(0), 0, 2.5],
  [lying(1), 1, 2.5],
  [lying(2), 0, 2],
  [twin(0, { ...unsynced, smallCounts: true }), 3, 1.5],
  [lying(0), 2, 2.5],
  [twin(1, { reads: true }), 2, 2],
  [lying(3, { smallCounts: true }), 3, 2],
  [twin(0, { moreNodes: 1 }), 0, 1.5],
  [lying(1, { moreNodes: 2 }), 0, 1.5],
  [lying(0, { moreNodes: 3 }), 1, 1.5],
  [lying(1, { ...sessions, ...unsynced }), 0, 1.5],
  [lying(0), 1, 2],
  [twin(0), 2, 2.5],
  [lying(2), 1, 2],
]

/** A twin that lies could make up a change, since clients do not sign those. */
const withTwinsAndChanges: readonly Entry<AnyKind>[] = [
  [twin(0, { moreNodes: 1, membership: true }), membershipStrategy, 2],
]

/** The blocks of a log extend each other across views, so gaps between views matter more there. */
function withViews({ shape }: Protocol): Entry<AnyKind>[] {
  const [votes, gaps] = shape === 'log' ? [1.5, 7.5] : [3.5, 2]
  return [
    [lying(0, { views: true }), viewStrategies.votes, votes],
    [lying(2, { views: true }), viewStrategies.votes, votes],
    [lying(1, { views: true }), viewStrategies.gaps, gaps],
  ]
}

/** The kinds of world that only some protocols get. */
function furtherKindsOf(protocol: Protocol): Entry<AnyKind>[] {
  const { family, synchrony, requests } = protocol
  if (synchrony === 'synchronous') return []
  if (family !== 'byzantine') return requests.configure ? [...withChanges] : []
  return [...(requests.configure ? withTwinsAndChanges : []), ...withViews(protocol)]
}

export function hasFurtherKinds(protocol: Protocol): boolean {
  return furtherKindsOf(protocol).length > 0
}

const livenessWithCrashes: readonly Entry<AnyKind>[] = [
  [crashes, 2, 1],
  [{ ...unsynced, smallCounts: true }, 0, 1],
  [{ ...crashes, moreNodes: 1 }, 3, 0.5],
  [{ ...crashes, moreNodes: 2 }, 0, 0.5],
]
const livenessWithTwins: readonly Entry<AnyKind>[] = [
  [twin(0), 0, 1.2],
  [lying(1), 1, 1],
  [lying(0), 2, 1],
  [lying(2), 0, 0.6],
  [{ ...unsynced, smallCounts: true }, 0, 0.4],
]

/** The kinds of derived world in which a protocol is searched: for safety, and with healing. */
export function trialMixOf(
  protocol: Protocol,
  sizes: ClusterSizes,
): { safety: Entry[]; liveness: Entry[] } {
  const isByzantine = protocol.family === 'byzantine'
  const fitting = (entries: readonly Entry<AnyKind>[]) =>
    hasDerivedWorlds(protocol) ? withSizes(entries, sizes) : []
  const liveness = isByzantine ? livenessWithTwins : livenessWithCrashes
  const ofConfigurations = hasStoredSets(protocol.node) ? withConfigurations : []
  const further = furtherKindsOf(protocol)
  const standard = fitting(
    isByzantine
      ? withTwins.toSpliced(8, 0, ...further)
      : withCrashes.toSpliced(2, 0, ...ofConfigurations, ...further),
  )
  // A protocol with both kinds of command gets its own in further worlds.
  const isMixed = hasOwnCommands(protocol) && !hasOnlyOwnCommands(protocol)
  const own = standard
    .slice(0, isMixed ? 4 : 0)
    .map(([kind, strategy, weight]): Entry => [{ ...kind, ownCommands: true }, strategy, weight])
  return {
    safety: [...standard, ...own],
    liveness: hasDefaultGoal(protocol) ? fitting(liveness) : [],
  }
}

/** Gives each kind its size. A declared size that no kind has gets the first kind too. */
function withSizes(entries: readonly Entry<AnyKind>[], sizes: ClusterSizes): Entry[] {
  const sized = entries.flatMap(([{ moreNodes, ...kind }, strategy, weight]): Entry[] => {
    const nodes = sizes.searched(moreNodes)
    return nodes === undefined ? [] : [[{ ...kind, nodes }, strategy, weight]]
  })
  const [kind, strategy] = sized[0] as Entry
  const missing = (sizes.isDeclared ? sizes.declared : [])
    .filter((nodes) => !sized.some(([one]) => one.nodes === nodes))
    .map((nodes): Entry => [{ ...kind, nodes }, strategy, 1])
  return [...sized, ...missing].filter(([{ nodes }]) => nodes <= maxSearchedNodes)
}
