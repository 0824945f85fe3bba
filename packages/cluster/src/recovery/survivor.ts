import type { EtcdStore } from '@quorate/state-machines/etcd'
import { haveMembersChanged } from '../members/member-table.ts'
import { LogDamageError } from '../storage/log-format.ts'
import {
  type Candidate,
  type Replayed,
  replay,
  revisionAlone,
  type SurvivorStores,
} from './candidate.ts'
import { groupByCluster, knownIds, knowsOtherDirectory } from './directory-groups.ts'
import { type DirectoryReport, reportOn, unreadableReport } from './directory-report.ts'
import { findFork } from './forks.ts'
import { SalvagedNode } from './salvaged-node.ts'
import { warningsAbout } from './warnings.ts'

/** The best state that some stopped nodes give together. */
export interface Survivor<Store extends EtcdStore = EtcdStore> extends Replayed<Store> {
  /** The cluster's name; empty if it has none. */
  readonly cluster: string
  /** The ids of the members' data directories, as far as the directories that were used know them. */
  readonly directoryIds: readonly string[]
  /** What each of the given directories had, in the order of their paths. */
  readonly directories: readonly DirectoryReport[]
  /** What is wrong with the directories that could not be read, or only in part. */
  readonly problems: readonly string[]
  /** Which directories were left out, or may not have the cluster's data. */
  readonly warnings: readonly string[]
  /** False only if the directories prove that the store has every acknowledged write. */
  readonly mayHaveLostWrites: boolean
}

/**
 * Reads the data directories of stopped nodes, and replays the best log that they give together. Emptied members that
 * were restarted may have founded another cluster with the same id and higher terms, so logs are combined only within
 * one cluster.
 * @throws LogDamageError if none can be used or the choice is not clear, DirectoryInUseError if a node still runs
 */
export async function findSurvivor<Store extends EtcdStore>(
  directories: readonly string[],
  stores: SurvivorStores<Store>,
): Promise<Survivor<Store>> {
  const { nodes, unreadable } = await openAll(directories)
  const problems = [
    ...unreadable.flatMap(({ damage }) => damage),
    ...nodes.flatMap(({ contents }) => contents.damage),
  ]
  const useful = nodes.filter((node, rank) => !addsNothing(node, nodes.slice(0, rank)))
  const clusters = groupByCluster(useful)
  const candidates = clusters.map((cluster) => replayOneHistory(cluster, stores))
  const chosen = choose(candidates)
  if (chosen?.best === undefined)
    throw new LogDamageError(`${problems.join('; ')}${chosen ? ': restore a backup' : ''}`)
  const { node } = chosen.best
  const warnings = [
    ...candidates.flatMap((other) => (other === chosen ? [] : leftOut(other, node))),
    ...forkWarnings(clusters[candidates.indexOf(chosen)] ?? [], chosen),
    ...warningsAbout({ ...chosen, best: chosen.best }, stores),
  ]
  const reports = nodes.map((one) => {
    const own = candidates.find((candidate) => candidate.nodes.includes(one))
    const lastRevision = own ? own.revisions.get(one) : revisionAlone(one, [one], stores)
    return reportOn(one, lastRevision, own === chosen ? chosen.log : undefined)
  })
  const isInDoubt = problems.length > 0 || warnings.length > 0
  return {
    ...chosen.best,
    cluster:
      chosen.nodes.find(({ contents }) => contents.owner?.cluster)?.contents.owner?.cluster
        ?.cluster ?? '',
    directoryIds: [...new Set(chosen.nodes.flatMap(knownIds).map(({ id }) => id))],
    directories: [...reports, ...unreadable].sort((left, right) =>
      left.directory < right.directory ? -1 : 1,
    ),
    problems,
    warnings,
    mayHaveLostWrites: isInDoubt || !meetsEveryMajority(chosen.nodes),
  }
}

/** Returns the nodes by Raft's rule for the more up-to-date log, whatever the order of the directories. */
async function openAll(directories: readonly string[]) {
  const nodes: SalvagedNode[] = []
  const unreadable: DirectoryReport[] = []
  for (const directory of [...new Set(directories)].sort()) {
    try {
      nodes.push(await SalvagedNode.open(directory))
    } catch (error) {
      if (!(error instanceof LogDamageError)) throw error
      unreadable.push(unreadableReport(directory, error.message))
    }
  }
  nodes.sort(
    (left, right) => right.log.lastTerm - left.log.lastTerm || right.lastIndex - left.lastIndex,
  )
  return { nodes, unreadable }
}

/** If a cluster's history has forked, a side is left out only if no client has written to it since. */
function replayOneHistory<Store extends EtcdStore>(
  nodes: readonly SalvagedNode[],
  stores: SurvivorStores<Store>,
): Candidate<Store> {
  const fork = findFork(nodes)
  if (fork === undefined) return replay(nodes, stores)
  const [first, second] = fork.sides.map((side) => replay(side, stores, fork.sharedIndex)) as [
    Candidate<Store>,
    Candidate<Store>,
  ]
  if (first.holdsWrites && second.holdsWrites) {
    throw new LogDamageError(
      `${describe(first)} and ${describe(second)} have different committed writes, probably because a member was started from an old copy of its directory or of a file. The two histories cannot be merged: give only the directories of one. That loses the other's writes since the fork, so back up one of its directories first`,
    )
  }
  return { ...(second.holdsWrites ? second : first), holdsWrites: true }
}

function forkWarnings(cluster: readonly SalvagedNode[], chosen: Candidate<EtcdStore>): string[] {
  return cluster
    .filter((node) => !chosen.nodes.includes(node))
    .map(
      ({ directory }) =>
        `${directory} was left out, since it lacks committed entries of ${namesOf(chosen)}`,
    )
}

/** A restored node that needs peers and has met none has only its backup, which a better one may have too. */
function addsNothing({ identity, log }: SalvagedNode, better: readonly SalvagedNode[]): boolean {
  if (identity === undefined || log.snapshotIndex > 1 || log.entries.length > 0) return false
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
  const identified = serious.filter(({ nodes }) => nodes.some(({ identity }) => identity))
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
  return `${namesOf(candidate)} (${best ? `up to revision ${best.store.revision}, and log entry ${candidate.log.lastIndex}` : 'damaged'})`
}

function leftOut({ nodes, best }: Candidate<EtcdStore>, chosen: SalvagedNode): string[] {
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
function meetsEveryMajority(nodes: readonly SalvagedNode[]): boolean {
  const identities = nodes.flatMap(({ identity }) => identity ?? [])
  const voters = identities[0]?.initialCluster.voters
  // After a membership change, the majority of an earlier or a later configuration may have acknowledged writes.
  if (voters === undefined || identities.some(haveMembersChanged)) return false
  if (!nodes[0]?.contents.rules.isCompleteWithQuorum) return voters === 1
  const countVoters = (all: number[]) => new Set(all.filter((node) => node < voters)).size
  const met = identities.flatMap(({ directories }) => directories.map(({ node }) => node))
  // A majority of emptied members looks like a cluster whose other members never started.
  if (countVoters(met) < voters) return false
  return voters - countVoters(identities.map(({ self }) => self)) <= voters / 2
}
