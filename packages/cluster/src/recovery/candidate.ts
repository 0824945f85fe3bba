import type { EtcdStore } from '@quorate/core/machines/etcd'
import { CombinedLog } from './combined-log.ts'
import { defaultMaxSessions, type SalvagedNode } from './salvaged-node.ts'

/** How to replay a log, and to tell whether clients had written to it. */
export interface SurvivorStores<Store> {
  /** @param directories those of one cluster, from which the log comes */
  create(directories: readonly [string, ...string[]]): Store
  /** A number that is 0 for an empty store, and rises with each write of a client. */
  countWrites(store: Store): number
  /** The nodes' parameter of this name, for directories that do not record it. */
  readonly maxSessions?: number | undefined
}

/** The state that a log gives. */
export interface Replayed<Store> {
  /** The node whose own log comes closest to that state. */
  readonly node: SalvagedNode
  readonly store: Store
  readonly sessions: Uint8Array
}

/** The directories of one history, and the state that they give together. */
export interface Candidate<Store extends EtcdStore> {
  readonly nodes: readonly SalvagedNode[]
  readonly log: CombinedLog
  /** Undefined if the damage has left nothing. */
  readonly best: Replayed<Store> | undefined
  /** For the nodes whose own log is a part of the combined one, the revision at its end. */
  readonly revisions: ReadonlyMap<SalvagedNode, number>
  /** Whether clients may have written anything that only these directories have. */
  readonly holdsWrites: boolean
}

/**
 * @param nodes at least one, with the most up-to-date first
 * @param sharedIndex the last entry that other candidates have too
 */
export function replay<Store extends EtcdStore>(
  nodes: readonly SalvagedNode[],
  stores: SurvivorStores<Store>,
  sharedIndex = 0,
): Candidate<Store> {
  const log = new CombinedLog(nodes.map(({ contents }) => contents))
  const revisions = new Map<SalvagedNode, number>()
  const isDamaged = nodes.some(({ damage }) => damage !== undefined)
  if (isDamaged && log.lastIndex === 0)
    return { nodes, log, best: undefined, revisions, holdsWrites: true }
  const included = nodes.filter(({ ownLog }) => log.passesThrough(ownLog))
  const rankOf = ({ lastIndex, damage }: SalvagedNode) =>
    2 * lastIndex + (damage === undefined ? 1 : 0)
  const [node] = [
    ...included.toSorted((left, right) => rankOf(right) - rankOf(left)),
    ...nodes,
  ] as [SalvagedNode]
  const others = nodes.filter((other) => other !== node).map(({ directory }) => directory)
  const store = stores.create([node.directory, ...others])
  let sharedWrites = 0
  const sessions = log.replayInto(
    store,
    maxSessionsFor(node, nodes, stores) ?? defaultMaxSessions(node.protocol),
    (index) => {
      if (index === sharedIndex) sharedWrites = stores.countWrites(store)
      for (const one of included) if (one.lastIndex === index) revisions.set(one, store.revision)
    },
  )
  const holdsWrites = isDamaged || stores.countWrites(store) > sharedWrites
  return { nodes, log, best: { node, store, sessions }, revisions, holdsWrites }
}

/** The revision that a directory gives alone; undefined if it gives nothing. */
export function revisionAlone(
  node: SalvagedNode,
  cluster: readonly SalvagedNode[],
  stores: SurvivorStores<EtcdStore>,
): number | undefined {
  try {
    const store = stores.create([node.directory])
    node.replayInto(store, maxSessionsFor(node, cluster, stores))
    return store.revision
  } catch {
    // This replay is only for the report. An old entry that the machine no longer knows must not prevent the recovery.
    return undefined
  }
}

export function maxSessionsFor(
  node: SalvagedNode,
  cluster: readonly SalvagedNode[],
  stores: SurvivorStores<EtcdStore>,
): number | undefined {
  return (
    [node, ...cluster].find(({ maxSessions }) => maxSessions !== undefined)?.maxSessions ??
    stores.maxSessions
  )
}
