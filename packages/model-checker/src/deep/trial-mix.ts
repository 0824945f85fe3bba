import { hasOnlyOwnCommands, hasOwnCommands } from '@quorate/properties/specification/own-commands'
import type { Protocol } from '@quorate/protocol-api'
import {
  type ClusterSizes,
  maxSearchedNodes,
} from '@quorate/protocol-api/system-model/cluster-sizes'
import { hasConfigurations } from './configurations.ts'
import { hasDefaultGoal, hasDerivedWorlds, type WorldKind } from './deep-worlds.ts'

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
  const ofConfigurations = hasConfigurations(protocol.node) ? withConfigurations : []
  const standard = fitting(
    isByzantine ? withTwins : withCrashes.toSpliced(2, 0, ...ofConfigurations),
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
