import type {
  Caption,
  FaultState,
  LogCell,
  LogSummary,
  MessageSummary,
  NodeId,
  NodeSummary,
  Presentation,
} from '@quorate/protocol-api'
import {
  capitalize,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import { commandCell } from '@quorate/state-machines/command-cell'
import type { MultiPaxos, MultiPaxosMessage } from '../multi-paxos.ts'

export const multiPaxosPresentation: Presentation<MultiPaxos> = { summary, log, message, caption }

function summary(node: MultiPaxos): NodeSummary {
  switch (node.role) {
    case 'leader':
      return {
        status: 'leader',
        role: 'leads',
        period: { name: 'ballot', number: node.ballot },
        tally: { what: 'acknowledgements', from: answering(node), needed: node.majority },
        timer: 'heartbeat',
      }
    case 'candidate':
      return {
        status: 'candidate',
        role: 'asks for promises',
        period: { name: 'ballot', number: node.ballot },
        tally: { what: 'promises', from: [...node.promisers], needed: node.majority },
        timer: 'leader',
      }
    case 'replica':
      return {
        status: 'follower',
        role: node.leader === undefined ? 'waits' : 'follows',
        period: { name: 'ballot', number: node.promised },
        ...(node.leader === undefined ? {} : { follows: node.leader }),
        timer: 'leader',
      }
  }
}

/** The nodes that acknowledged one of the leader's recent heartbeat rounds. */
function answering({ acknowledgedRound, round, host }: MultiPaxos): NodeId[] {
  const recentRound = Math.max(1, round - 2)
  return host.nodes.filter((id) => (acknowledgedRound[id] ?? 0) >= recentRound)
}

function log(node: MultiPaxos): LogSummary {
  return {
    firstIndex: node.discardedSlot + 1,
    lastIndex: node.lastSlot,
    committedIndex: node.executedSlot,
    cell: (slot) => cell(node, slot),
  }
}

function cell(node: MultiPaxos, slot: number): LogCell {
  const pvalue = node.pvalueAt(slot)
  if (pvalue === undefined) return { period: 0, text: 'gap' }
  const { ballot, value } = pvalue
  return { period: ballot, text: value.kind === 'noOp' ? 'no-op' : commandCell(value.body) }
}

function message(message: unknown): MessageSummary {
  const content = message as MultiPaxosMessage
  switch (content.kind) {
    case 'prepare':
      return {
        kind: 'request',
        period: content.ballot,
        text: `asks for a promise to accept nothing older than ballot ${content.ballot}`,
      }
    case 'promise': {
      const count = content.pvalues.filter((pvalue) => pvalue !== undefined).length
      const accepted =
        count === 0 ? 'has accepted nothing new' : `reports ${slots(count)} it accepted`
      return {
        kind: 'vote',
        period: content.ballot,
        text: `promises ballot ${content.ballot}, and ${accepted}`,
      }
    }
    case 'accept':
      return content.pvalues.length === 0
        ? {
            kind: 'heartbeat',
            period: content.ballot,
            text: `still leads ballot ${content.ballot}`,
          }
        : {
            kind: 'data',
            period: content.ballot,
            text: `proposes ${range(content.slot, content.slot + content.pvalues.length - 1)} in ballot ${content.ballot}`,
          }
    case 'accepted':
      return {
        kind: 'response',
        period: content.ballot,
        text: `has accepted all slots up to ${content.through}`,
      }
    case 'rejected':
      return {
        kind: 'response',
        period: content.promised,
        text: `rejects ballot ${content.ballot}: it has promised ballot ${content.promised}`,
      }
    case 'lacking':
      return {
        kind: 'request',
        period: content.ballot,
        text: `is missing ${range(content.slot, content.through)}`,
      }
    case 'snapshot':
      return { kind: 'data', text: `sends a chunk of the snapshot up to slot ${content.slot}` }
    case 'lackingSnapshot':
      return { kind: 'request', text: `asks for more of the snapshot up to slot ${content.slot}` }
  }
}

function range(first: number, last: number): string {
  return first === last ? `slot ${first}` : `slots ${first} to ${last}`
}

function slots(count: number): string {
  return count === 1 ? 'one slot that' : `${numberInWords(count)} slots that`
}

function caption(nodes: ReadonlyMap<NodeId, MultiPaxos>, faults: FaultState): Caption {
  const living = [...nodes]
  const [first] = living
  if (first === undefined) {
    return { title: 'Every node is down.', reason: 'What was chosen is safe on their disks.' }
  }
  const { majority, host } = first[1]
  const members = host.nodes.length
  const hasMajority = (id: NodeId) => reachableFrom(id, faults).length >= majority
  if (!living.some(([id]) => hasMajority(id))) return withoutMajority(members, majority, faults)

  const byBallot = (role: MultiPaxos['role']) =>
    living
      .filter(([id, node]) => node.role === role && !faults.paused.includes(id))
      .sort(([, left], [, right]) => right.ballot - left.ballot)
  const leaders = byBallot('leader')
  const leader = leaders.find(([id]) => hasMajority(id))
  const stranded = leaders.find(([id]) => !hasMajority(id))
  if (leader && stranded) {
    return {
      title: 'Two leaders, one majority.',
      reason: `${capitalize(nodesText([leader[0]]))} leads ballot ${leader[1].ballot}. ${strandedText(stranded, members, faults)}`,
    }
  }
  if (leader) return underLeader(leader, members, faults)
  const candidates = byBallot('candidate').filter(([id]) => hasMajority(id))
  if (candidates.length > 0) return election(candidates, majority)
  if (stranded) {
    return {
      title: 'The leader has lost its majority.',
      reason: `${strandedText(stranded, members, faults)} The others will soon time out.`,
    }
  }
  return {
    title: 'Nobody leads.',
    reason: 'The first node to time out starts a new ballot.',
  }
}

function strandedText(
  [id, { ballot }]: [NodeId, MultiPaxos],
  members: number,
  faults: FaultState,
): string {
  const reached = reachableFrom(id, faults).length
  return `Node ${id} still leads ballot ${ballot}, but can reach only ${numberInWords(reached)} of ${numberInWords(members)}: nothing it proposes can be chosen.`
}

function withoutMajority(members: number, majority: number, { down }: FaultState): Caption {
  const up = members - down.length
  const needs = `A value is chosen once ${numberInWords(majority)} of ${numberInWords(members)} nodes have accepted it`
  return up < majority
    ? {
        title: 'Too many nodes are down.',
        reason: `${needs}, and ${numberInWords(up)} ${up === 1 ? 'is' : 'are'} up.`,
      }
    : { title: 'No side has a majority.', reason: `${needs}, and no node can reach that many.` }
}

function election([first, second]: [NodeId, MultiPaxos][], majority: number): Caption {
  const [id, { ballot }] = first as [NodeId, MultiPaxos]
  if (second !== undefined) {
    return {
      title: `${capitalize(nodesText([second[0], id].sort((a, b) => a - b)))} both want to lead.`,
      reason: `Node ${id} has the higher ballot, ${ballot}, so it wins at any node that receives both.`,
    }
  }
  return {
    title: `Node ${id} asks for promises in ballot ${ballot}.`,
    reason: `It needs promises from ${numberInWords(majority)} nodes, which also report what they have accepted.`,
  }
}

function underLeader(
  [id, leader]: [NodeId, MultiPaxos],
  members: number,
  faults: FaultState,
): Caption {
  const title = `Node ${id} leads ballot ${leader.ballot}.`
  if (!leader.hasRecovered()) {
    return {
      title,
      reason:
        'First it proposes again what earlier ballots may have chosen, so that nothing chosen is lost.',
    }
  }
  const reached = reachableFrom(id, faults)
  const missing = leader.host.nodes.filter((node) => !reached.includes(node))
  if (missing.length === 0) {
    return {
      title,
      reason: `Each write needs one round trip: it is chosen once ${numberInWords(leader.majority)} of ${numberInWords(members)} have accepted it.`,
    }
  }
  return {
    title,
    reason: `It continues without ${nodesText(missing)}: ${numberInWords(leader.majority)} of ${numberInWords(members)} are enough.`,
  }
}
