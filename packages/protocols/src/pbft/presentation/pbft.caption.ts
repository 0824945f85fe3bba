import type { Caption, FaultState, NodeId } from '@quorate/protocol-api'
import { maxOf } from '@quorate/protocol-api'
import {
  capitalize,
  hashName,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import type { Pbft } from '../pbft.ts'

type Replica = readonly [id: NodeId, node: Pbft]

/** The caption, from the view of an observer who knows which replicas are Byzantine. */
export function pbftCaption(nodes: ReadonlyMap<NodeId, Pbft>, faults: FaultState): Caption {
  const living = [...nodes].filter(([id]) => !faults.byzantine.includes(id))
  const [first] = living
  if (first === undefined) {
    return {
      title: 'No honest replica is up.',
      reason: 'What was executed is safe on their disks.',
    }
  }
  const { quorum, host } = first[1]
  const enough = `${numberInWords(quorum)} of ${numberInWords(host.nodes.length)}`
  const withQuorum = living.filter(
    ([id]) => !faults.paused.includes(id) && reachableFrom(id, faults).length >= quorum,
  )
  if (withQuorum.length === 0) {
    return {
      title: 'No quorum is reachable.',
      reason: `Nothing is executed without the votes of ${enough} replicas, and no node can reach that many.`,
    }
  }
  const settled = withQuorum.filter(([, node]) => !node.changing)
  const view = maxOf(
    settled.map(([, node]) => node.view),
    -1,
  )
  const members = settled.filter(([, node]) => node.view === view)
  const leaving = withQuorum.filter(([, node]) => node.changing && node.view > view)
  if (leaving.length > 0) return viewChange(leaving, withQuorum, enough, faults)
  const equivocation = twoProposals(members, faults)
  if (equivocation) return equivocation
  const [, any] = members[0] as Replica
  return inView(view, any, enough, faults)
}

function viewChange(
  leaving: readonly Replica[],
  withQuorum: readonly Replica[],
  enough: string,
  { byzantine, down }: FaultState,
): Caption {
  const view = maxOf(leaving.map(([, node]) => node.view))
  const asking = leaving.filter(([, node]) => node.view === view)
  const [, first] = asking[0] as Replica
  const primary = first.primaryOf(view)
  const before = first.primaryOf(view - 1)
  if (asking.length + byzantine.length < first.quorum && asking.length < withQuorum.length) {
    const blame = down.includes(before) ? 'is down' : 'took too long'
    return {
      title: `${capitalize(replicas(asking))} ${asking.length === 1 ? 'requests' : 'request'} a view change.`,
      reason: `Replica ${before} ${blame}. View ${view} begins once ${enough} request it, because a few could be mistaken or Byzantine.`,
    }
  }
  return {
    title: `Replica ${primary} will be the next primary.`,
    reason: `It collects what ${enough} replicas have prepared, and proposes that again, so that nothing executed is lost.`,
  }
}

/**
 * The caption for a primary that equivocates: it proposes different batches for one sequence number. The
 * latest such number is reported for as long as the view lasts.
 */
function twoProposals(members: readonly Replica[], { byzantine }: FaultState): Caption | undefined {
  const [, any] = members[0] as Replica
  if (!byzantine.includes(any.primaryOf(any.view))) return undefined
  const first = maxOf(members.map(([, node]) => node.lowWatermark)) + 1
  for (let sequence = any.highest; sequence >= first; sequence -= 1) {
    const [one, other] = sidesOf(members, sequence)
    if (one === undefined || other === undefined) continue
    const votes = numberInWords(any.quorum)
    const canWin = [one, other].filter(
      (side) => side.length + byzantine.length >= any.quorum,
    ).length
    const end = [
      `Neither can get ${votes} votes.`,
      `Only the first can get ${votes} votes.`,
      `With this many Byzantine nodes, both can get ${votes} votes.`,
    ][canWin]
    return {
      title: `Primary ${any.primaryOf(any.view)} equivocates.`,
      reason: `For one sequence number, it sent one batch to ${nodesText(one, 'replica')} and another to ${nodesText(other, 'replica')}. ${end}`,
    }
  }
  return undefined
}

/** Groups the replicas by the proposal that they received, largest group first. Empty until all have received one. */
function sidesOf(members: readonly Replica[], sequence: number): NodeId[][] {
  const sides = new Map<string, NodeId[]>()
  for (const [id, node] of members) {
    const proposal = node.log.get(sequence)?.prePrepare
    if (proposal?.view !== node.view) return []
    const value = hashName(proposal.digest)
    sides.set(value, [...(sides.get(value) ?? []), id])
  }
  return [...sides.values()].sort((left, right) => right.length - left.length)
}

function inView(view: number, any: Pbft, enough: string, faults: FaultState): Caption {
  const { down, paused, byzantine } = faults
  const primary = any.primaryOf(view)
  const next = `the others will change to view ${view + 1}, with replica ${any.primaryOf(view + 1)}`
  if (down.includes(primary) || paused.includes(primary)) {
    return {
      title: `The primary is ${down.includes(primary) ? 'down' : 'paused'}.`,
      reason: `If a client's request waits for too long, ${next}.`,
    }
  }
  const reached = reachableFrom(primary, faults)
  if (reached.length < any.quorum) {
    return {
      title: 'The primary is isolated.',
      reason: `Replica ${primary} reaches ${numberInWords(reached.length)} of ${numberInWords(any.host.nodes.length)}. If a request waits for too long, ${next}.`,
    }
  }
  if (byzantine.includes(primary)) {
    return {
      title: `The primary, replica ${primary}, is Byzantine.`,
      reason: `It can delay requests, but nothing is executed unless ${enough} replicas vote for it.`,
    }
  }
  const title = `Replica ${primary} is the primary of view ${view}.`
  const missing = any.host.nodes.filter((id) => !reached.includes(id) && !byzantine.includes(id))
  if (missing.length > 0) {
    return {
      title,
      reason: `It continues without ${nodesText(missing, 'replica')}: ${enough} votes are enough.`,
    }
  }
  if (byzantine.length > 0) {
    return {
      title,
      reason: `${capitalize(nodesText(byzantine, 'replica'))} ${byzantine.length === 1 ? 'is' : 'are'} Byzantine, but cannot outvote the others: a quorum is ${enough}.`,
    }
  }
  return {
    title,
    reason: `It orders the requests. Each is executed after ${enough} replicas have voted for it in two rounds.`,
  }
}

function replicas(asking: readonly Replica[]): string {
  return nodesText(
    asking.map(([id]) => id),
    'replica',
  )
}
