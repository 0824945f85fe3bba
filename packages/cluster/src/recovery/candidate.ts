import type { EtcdStore } from '@quorate/state-machines/etcd'
import { comparedState } from '@quorate/state-machines/etcd/compared-state'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { hashing } from '../etcd/comparison/store-hash.ts'
import { LogDamageError } from '../storage/log-format.ts'
import { CombinedLog } from './combined-log.ts'
import { RecordedStores } from './recorded-stores.ts'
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
  /** The revision that each node gives alone, unless it gives nothing. */
  readonly revisions: ReadonlyMap<SalvagedNode, number | undefined>
  /** Whether clients may have written anything that only these directories have. */
  readonly holdsWrites: boolean
}

/** The state at the index of the snapshot that a recovery begins with. */
interface ComparedStore {
  readonly hash: string
  readonly revision: number
}

/**
 * @param nodes at least one, with the most up-to-date first
 * @param sharedIndex an entry that other candidates have too
 * @throws LogDamageError if a node's own log gives another state than the snapshot has, or than the node had
 */
export function replay<Store extends EtcdStore>(
  nodes: readonly SalvagedNode[],
  stores: SurvivorStores<Store>,
  sharedIndex = 0,
): Candidate<Store> {
  const log = new CombinedLog(nodes.map(({ contents }) => contents))
  const revisions = new Map<SalvagedNode, number | undefined>()
  const isDamaged = nodes.some(({ damage }) => damage !== undefined)
  if (isDamaged && log.isEmpty) return { nodes, log, best: undefined, revisions, holdsWrites: true }
  const included = nodes.filter(({ ownLog }) => log.passesThrough(ownLog))
  // The replay of the combined log is also the replay of a node that begins with the same file.
  const alike = included.filter(({ ownLog }) => ownLog.snapshot?.path === log.snapshot?.path)
  const compared = new Map<SalvagedNode, ComparedStore>()
  for (const other of nodes.filter((one) => !alike.includes(one))) {
    const isComparable = log.snapshot !== undefined && other.ownLog.leadsTo(log.snapshot)
    const revision = revisionAlone(other, nodes, stores, (index, store) => {
      if (isComparable && index === log.snapshotIndex)
        compared.set(other, comparedStore(store, stores))
    })
    revisions.set(other, revision)
  }
  const rankOf = ({ lastIndex, damage }: SalvagedNode) =>
    2 * lastIndex + (damage === undefined ? 1 : 0)
  const [node] = [
    ...included.toSorted((left, right) => rankOf(right) - rankOf(left)),
    ...nodes,
  ] as [SalvagedNode]
  const others = nodes.filter((other) => other !== node).map(({ directory }) => directory)
  const store = stores.create([node.directory, ...others])
  const maxSessions = maxSessionsFor(node, nodes, stores) ?? defaultMaxSessions(node.protocol)
  let sharedWrites = 0
  const recorded = new RecordedStores(nodes)
  const sessions = log.replayInto(store, maxSessions, (index) => {
    recorded.compare(store, index === log.snapshotIndex)
    if (index === log.snapshotIndex && compared.size > 0)
      checkSnapshot(log, comparedStore(store, stores), compared)
    if (index === sharedIndex) sharedWrites = stores.countWrites(store)
    for (const one of alike) if (one.lastIndex === index) revisions.set(one, store.revision)
  })
  recorded.demandAllReached()
  const holdsWrites = isDamaged || stores.countWrites(store) > sharedWrites
  return { nodes, log, best: { node, store, sessions }, revisions, holdsWrites }
}

/** The revision that a directory gives alone; undefined if it gives nothing. */
export function revisionAlone<Store extends EtcdStore>(
  node: SalvagedNode,
  cluster: readonly SalvagedNode[],
  stores: SurvivorStores<Store>,
  applied?: (index: number, store: Store) => void,
): number | undefined {
  if (node.hasNothing) return undefined
  const store = stores.create([node.directory])
  const maxSessions = maxSessionsFor(node, cluster, stores) ?? defaultMaxSessions(node.protocol)
  try {
    node.ownLog.replayInto(store, maxSessions, (index) => applied?.(index, store))
    return store.revision
  } catch {
    // The recovery does not need this replay. An old entry that the machine no longer knows must not prevent it.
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

function comparedStore<Store extends EtcdStore>(
  store: Store,
  stores: SurvivorStores<Store>,
): ComparedStore {
  const hash = `${withoutPauses(hashing(comparedState(store)))} ${stores.countWrites(store)}`
  return { hash, revision: store.revision }
}

/** A snapshot of format 2 may be a misplaced file, and any snapshot may come from a store that had gone wrong. */
function checkSnapshot(
  log: CombinedLog,
  ofSnapshot: ComparedStore,
  ofNodes: ReadonlyMap<SalvagedNode, ComparedStore>,
): void {
  const describe = ([{ directory }, { hash, revision }]: [SalvagedNode, ComparedStore]) =>
    `${directory} gives ${hash === ofSnapshot.hash ? 'the same' : `other data, at revision ${revision}`}`
  if ([...ofNodes.values()].every(({ hash }) => hash === ofSnapshot.hash)) return
  throw new LogDamageError(
    `the members' stores differ. For entry ${log.snapshotIndex} of the log, ${log.snapshot?.path} has revision ${ofSnapshot.revision}, and ${[...ofNodes].map(describe).join(', and ')}. Give only the directories whose data you trust`,
  )
}
