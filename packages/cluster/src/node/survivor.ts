import type { EtcdStore } from '@quorate/core/machines/etcd'
import { isEvicted } from '@quorate/core/members/member-identity'
import { DataLossError, LogDamageError } from '../storage/log-format.ts'
import { groupByCluster, knowsOtherDirectory } from './directory-groups.ts'
import { defaultMaxSessions, StoppedNode } from './stopped-node.ts'

/** The state of the most up-to-date among some stopped nodes. */
export interface Survivor<Store extends EtcdStore = EtcdStore> {
  readonly node: StoppedNode
  readonly store: Store
  readonly sessions: Uint8Array
  /** What is wrong with the directories that could not be read, or only in part. */
  readonly problems: readonly string[]
  /** Which directories were left out, or may not have the cluster's data. */
  readonly warnings: readonly string[]
  /** False only if the directories prove that the store has every acknowledged write. */
  readonly mayHaveLostWrites: boolean
}

/** How to replay a log, and to tell whether clients had written to it. */
export interface SurvivorStores<Store> {
  /** @param cluster this directory, and the other directories of its cluster */
  create(directory: string, cluster: readonly string[]): Store
  isEmpty(store: Store): boolean
  /** The nodes' parameter of this name, for directories that do not record it. */
  readonly maxSessions?: number | undefined
}

/** The directories of one cluster, and the state of the best one that can be replayed. */
interface Candidate<Store extends EtcdStore> {
  readonly nodes: readonly StoppedNode[]
  readonly best: Pick<Survivor<Store>, 'node' | 'store' | 'sessions'> | undefined
  readonly holdsWrites: boolean
}

/**
 * Reads the data directories of stopped nodes, and replays the best. Emptied members that were restarted may have
 * founded another cluster with the same id and higher terms, so logs are compared only within one cluster.
 * @throws LogDamageError if none can be used or the choice is not clear, DirectoryInUseError if a node still runs
 */
export async function findSurvivor<Store extends EtcdStore>(
  directories: readonly string[],
  stores: SurvivorStores<Store>,
): Promise<Survivor<Store>> {
  const problems: string[] = []
  const nodes = await openAll(directories, problems)
  const useful = nodes.filter((node, rank) => !addsNothing(node, nodes.slice(0, rank)))
  const candidates = groupByCluster(useful).map((group) => replayBest(group, stores, problems))
  const chosen = choose(candidates)
  if (chosen?.best === undefined) throw new LogDamageError(problems.join('; '))
  const { node, store } = chosen.best
  const warnings = [
    ...candidates.flatMap((other) => (other === chosen ? [] : leftOut(other, node))),
    ...(stores.isEmpty(store)
      ? [`${node.directory} holds no writes: check that it was not emptied`]
      : []),
    ...(node.identity && isEvicted(node.identity)
      ? [`${node.directory} was emptied, and has only what was written to it afterwards`]
      : []),
    ...maxSessionsWarnings(node, chosen.nodes, stores),
  ]
  const isInDoubt = problems.length > 0 || warnings.length > 0
  const mayHaveLostWrites = isInDoubt || !meetsEveryMajority(chosen.nodes)
  return { ...chosen.best, problems, warnings, mayHaveLostWrites }
}

/** Returns the nodes by Raft's rule for the more up-to-date log, whatever the order of the directories. */
async function openAll(directories: readonly string[], problems: string[]): Promise<StoppedNode[]> {
  const nodes: StoppedNode[] = []
  for (const directory of [...new Set(directories)].sort()) {
    try {
      const node = await StoppedNode.open(directory)
      nodes.push(node)
      if (node.damage !== undefined) problems.push(node.damage)
    } catch (error) {
      if (!(error instanceof LogDamageError)) throw error
      problems.push(error.message)
    }
  }
  return nodes.sort(
    (left, right) => right.log.lastTerm - left.log.lastTerm || right.lastIndex - left.lastIndex,
  )
}

function replayBest<Store extends EtcdStore>(
  nodes: readonly StoppedNode[],
  stores: SurvivorStores<Store>,
  problems: string[],
): Candidate<Store> {
  let isDamaged = nodes.some(({ damage }) => damage !== undefined)
  for (const node of nodes) {
    const store = stores.create(
      node.directory,
      nodes.map(({ directory }) => directory),
    )
    try {
      const best = {
        node,
        store,
        sessions: node.replayInto(store, knownMaxSessions(nodes, stores)),
      }
      return { nodes, best, holdsWrites: isDamaged || !stores.isEmpty(store) }
    } catch (error) {
      if (!(error instanceof DataLossError)) throw error
      problems.push(`${error.damage}: restore a backup`)
      isDamaged = true
    }
  }
  return { nodes, best: undefined, holdsWrites: true }
}

function knownMaxSessions(
  nodes: readonly StoppedNode[],
  stores: SurvivorStores<EtcdStore>,
): number | undefined {
  return nodes.find((node) => node.maxSessions !== undefined)?.maxSessions ?? stores.maxSessions
}

/** A replay with another `maxSessions` than the leader's may refuse writes that were acknowledged, or repeat some. */
function maxSessionsWarnings(
  chosen: StoppedNode,
  nodes: readonly StoppedNode[],
  stores: SurvivorStores<EtcdStore>,
): string[] {
  const { directory, protocol, log } = chosen
  const used = chosen.maxSessions ?? knownMaxSessions(nodes, stores)
  if (used === undefined) {
    if (!log.entries.some(Boolean)) return []
    return [
      `${directory} does not record maxSessions, so the default of ${defaultMaxSessions(protocol)} was assumed. If its node had another value, start it once with this version and that value, and repeat this`,
    ]
  }
  return nodes
    .filter(({ maxSessions = used }) => maxSessions !== used)
    .map(
      (other) =>
        `${other.directory} has maxSessions=${other.maxSessions}, but ${directory} was read with maxSessions=${used}, so their data may differ`,
    )
}

/** A restored node that needs peers and has met none has only its backup, which a better one may have too. */
function addsNothing({ identity }: StoppedNode, better: readonly StoppedNode[]): boolean {
  if (identity === undefined) return false
  const { initialCluster, directories } = identity
  if (initialCluster.backup === '' || initialCluster.voters === 1 || directories.length > 1)
    return false
  return better.some((other) => other.identity?.initialCluster.backup === initialCluster.backup)
}

/** A cluster is left out only if it has no writes, and nothing suggests that it is the original one. */
function choose<Store extends EtcdStore>(
  candidates: readonly Candidate<Store>[],
): Candidate<Store> | undefined {
  const disputes = (one: Candidate<Store>, other: Candidate<Store>) =>
    one.nodes.some((node) => other.nodes.some((emptied) => knowsOtherDirectory(node, emptied)))
  const serious = candidates.filter(
    (one) => one.holdsWrites || candidates.some((other) => disputes(one, other)),
  )
  // Without its file `member`, a directory cannot show that it is not an emptied one.
  const identified = serious.filter(({ nodes }) => nodes[0]?.identity)
  const [first, second] = identified.some(({ best }) => best)
    ? identified
    : serious.filter(({ best }) => best)
  if (first === undefined) return serious[0] ?? candidates[0]
  if (second === undefined) return first
  const isOneSided = disputes(first, second) !== disputes(second, first)
  const emptied = disputes(first, second) ? second : first
  const hint = isOneSided ? ` It seems that ${namesOf(emptied)} ran after being emptied.` : ''
  throw new LogDamageError(
    `${describe(first)} and ${describe(second)} belong to different clusters, as far as their directory ids show.${hint} Give only the directories of one`,
  )
}

function namesOf({ nodes }: Candidate<EtcdStore>): string {
  return nodes.map(({ directory }) => directory).join(', ')
}

function describe(candidate: Candidate<EtcdStore>): string {
  const { best } = candidate
  return `${namesOf(candidate)} (${best ? `up to revision ${best.store.revision}` : 'damaged'})`
}

function leftOut({ nodes, best }: Candidate<EtcdStore>, chosen: StoppedNode): string[] {
  return nodes.map(({ directory, identity }) =>
    identity === undefined && best !== undefined
      ? `${directory} was left out, since its file 'member' cannot show which cluster it belongs to. It goes up to revision ${best.store.revision}: to use it, give it alone`
      : `${directory} was left out, since it was emptied or has never been in a cluster with ${chosen.directory}`,
  )
}

/**
 * An acknowledged write is on a majority of the voters. It is in one of these directories, which are intact and of
 * one cluster, if too few voters are missing to form a majority.
 */
function meetsEveryMajority(nodes: readonly StoppedNode[]): boolean {
  const identities = nodes.flatMap(({ identity }) => identity ?? [])
  const voters = identities[0]?.initialCluster.voters
  // After a membership change, the majority of an earlier or a later configuration may have acknowledged writes.
  if (voters === undefined || identities.some(({ table }) => table.version > 0)) return false
  // An acceptor of Multi-Paxos may hold a later value with gaps before it, so its log alone proves nothing.
  if (nodes[0]?.protocol.membershipOf === undefined) return voters === 1
  const countVoters = (all: number[]) => new Set(all.filter((node) => node < voters)).size
  const met = identities.flatMap(({ directories }) => directories.map(({ node }) => node))
  // A majority of emptied members looks like a cluster whose other members never started.
  if (countVoters(met) < voters) return false
  return voters - countVoters(identities.map(({ self }) => self)) <= voters / 2
}
