import type { DagBlock, DagItem, DagSlot } from '@quorate/protocol-api/contract/pictures/dag'
import type { CommitRule, SlotStatus } from '../commit-rule.ts'
import { blocksOf } from '../dag.ts'
import type { Block, Reference } from '../mysticeti.messages.ts'
import type { Mysticeti } from '../mysticeti.ts'

/** The latest rounds of a node's DAG, and what its decision rule makes of them. */
export function dagItems(node: Mysticeti): DagItem[] {
  const { dag, highestRound } = node
  // The picture is computed after every event, and a round has n² references.
  const shownRounds = node.host.nodes.length <= 10 ? 10 : 6
  const firstRound = Math.max(node.prunedRound, highestRound - shownRounds) + 1
  const rule = node.commitRule()
  return rule.tryDecide(firstRound, highestRound).flatMap((status, at) => {
    const round = firstRound + at
    // A slot may look decided only because of this node's own block, which does not count before it is on disk.
    const isPremature = node.unsyncedPosition > 0 && round > node.decidedRound
    return [
      slotItem(rule, round, isPremature && round >= node.ownRound - 2 ? undefined : status),
      ...blocksOf(dag, round).map((block) => blockItem(node, block)),
    ]
  })
}

function shortId({ id: [a = 0, b = 0, c = 0, d = 0] }: Reference): number {
  return (a << 22) ^ (b << 14) ^ (c << 6) ^ d
}

function blockItem({ outputRounds }: Mysticeti, block: Block): DagBlock {
  const { author, round, references, requests } = block
  return {
    kind: 'block',
    key: `block ${shortId(block)}`,
    id: shortId(block),
    author,
    round,
    references: references.map(shortId),
    requests: requests.length,
    isOutput: round <= (outputRounds[author] ?? 0),
  }
}

function slotItem(rule: CommitRule, round: number, status: SlotStatus | undefined): DagSlot {
  const [favourite] = rule
    .proposals(round)
    .sort((left, right) => rule.votes(right).length - rule.votes(left).length)
  const proposal = status?.kind === 'commit' ? status.block : favourite
  const anchor = status?.kind === 'undecided' ? undefined : status?.anchor
  return {
    kind: 'slot',
    key: `slot ${round}`,
    round,
    leader: rule.leaderOf(round),
    quorum: rule.quorum,
    status: status?.kind ?? 'undecided',
    ...(anchor !== undefined && { anchor }),
    ...(proposal && { proposal: shortId(proposal) }),
    votes: proposal ? rule.votes(proposal).map(shortId) : [],
    nonVotes: rule.nonVotes(round).map(shortId),
    certificates: proposal
      ? rule.certificates(proposal, blocksOf(rule.dag, round + 2)).map(shortId)
      : [],
  }
}
