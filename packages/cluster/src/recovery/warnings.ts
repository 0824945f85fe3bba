import { maxOf } from '@quorate/primitives/long-lists'
import { isEvicted } from '@quorate/protocols/members/member-identity'
import { alarmTypes, type EtcdStore } from '@quorate/state-machines/etcd'
import { isLastCopy } from '../members/last-copy.ts'
import { isOldCopy } from '../members/old-copy.ts'
import { isRefused } from '../members/refused-directory.ts'
import { lacksRun } from '../members/run-history.ts'
import { readRuns } from '../members/runs-file.ts'
import { type Candidate, maxSessionsFor, type Replayed, type SurvivorStores } from './candidate.ts'
import type { CombinedLog } from './combined-log.ts'
import { defaultMaxSessions, type SalvagedNode } from './salvaged-node.ts'

/** The reasons to doubt that the chosen directories have the cluster's data, although their files may be intact. */
export function warningsAbout<Store extends EtcdStore>(
  { nodes, log, best: { node, store } }: Candidate<Store> & { readonly best: Replayed<Store> },
  stores: SurvivorStores<Store>,
): string[] {
  const warnings: string[] = []
  if (stores.countWrites(store) === 0)
    warnings.push(`${node.directory} holds no writes: check that it was not emptied`)
  if (node.identity && isEvicted(node.identity))
    warnings.push(`${node.directory} was emptied, and has only what was written to it afterwards`)
  for (const { directory } of nodes) {
    if (isOldCopy(directory)) warnings.push(`${directory} is an old copy`)
    if (isLastCopy(directory))
      warnings.push(`the node of ${directory} has stopped because a leader lacked its writes`)
  }
  if (store.alarms.raised.some(({ alarm }) => alarm === alarmTypes.corrupt))
    warnings.push(
      "the members had raised the alarm CORRUPT, since their stores differed. Check the data. A cluster that starts from it refuses writes until you run 'etcdctl alarm disarm'",
    )
  return [
    ...warnings,
    ...missedRunWarnings(nodes),
    ...maxSessionsWarnings(node, nodes, stores),
    ...lostEntryWarnings(nodes, log),
  ]
}

/** A directory that lacks a run of its member may lack the writes that the member acknowledged in that run. */
function missedRunWarnings(nodes: readonly SalvagedNode[]): string[] {
  const all = nodes.map(({ directory, identity }) => {
    return { directory, self: identity?.self, runs: readRuns(directory) }
  })
  return all.flatMap(({ directory, self, runs }) => {
    const accepted = all.map((other) => other.runs?.accepted.get(self ?? -1) ?? [])
    if (isRefused(directory) || accepted.some((met) => runs && lacksRun(runs.history, met)))
      return [`${directory} is an old copy, or a copy of it has run in its place`]
    const isComparable = accepted.every(
      (met) => met.length === 0 || met.some(({ origin }) => origin === runs?.history.origin),
    )
    return isComparable
      ? []
      : [`${directory} may be an old copy: it has no history of the runs that its peers have met`]
  })
}

/** A replay with another `maxSessions` than the leader's may refuse writes that were acknowledged, or repeat some. */
function maxSessionsWarnings(
  chosen: SalvagedNode,
  nodes: readonly SalvagedNode[],
  stores: SurvivorStores<EtcdStore>,
): string[] {
  const { directory, protocol, log } = chosen
  const used = maxSessionsFor(chosen, nodes, stores)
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

/** Says so if the saved commit indexes prove that the recovered log lacks committed entries. */
function lostEntryWarnings(nodes: readonly SalvagedNode[], recovered: CombinedLog): string[] {
  const committed = maxOf(
    nodes.map(({ contents }) => contents.commitIndex),
    0,
  )
  const missing = committed - recovered.lastIndex
  if (missing <= 0) return []
  return [
    `the last ${missing === 1 ? 'committed entry is' : `${missing} committed entries are`} lost`,
  ]
}
