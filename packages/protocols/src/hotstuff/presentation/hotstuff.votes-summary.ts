import { equalBytes, type NodeId, type VotesSummary } from '@quorate/protocol-api'
import { hashName } from '@quorate/protocol-api/text/caption-text'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { Block } from '../hotstuff.messages.ts'
import type { HotStuff } from '../hotstuff.ts'

/**
 * The uncommitted blocks, and the last committed one. In Chained HotStuff, the votes for the next two
 * blocks serve as a block's second and third phases.
 */
export function hotStuffVotes(node: HotStuff): VotesSummary[] {
  const votes: VotesSummary[] = []
  for (let view = Math.max(1, node.executed.view); view <= node.curView; view += 1) {
    const block = node.tree.get(view)
    if (block) votes.push(votesOn(node, block))
  }
  return votes
}

function votesOn(node: HotStuff, block: Block): VotesSummary {
  const { nodes, self } = node.host
  const value = hashName(block.id)
  const next = directChild(node, block)
  const isFinal = block.view <= node.executed.view
  const isLocked = node.lockedQC.view >= block.view
  const phases = [
    { name: 'prepare', voted: block, outcome: 'certified' },
    { name: 'pre-commit', voted: next, outcome: 'locked' },
    { name: 'commit', voted: next && directChild(node, next), outcome: 'final' },
  ]
  return {
    subject: { name: 'block of view', number: block.view },
    period: { name: 'view', number: block.view },
    phases: [
      {
        name: 'propose',
        speakers: [node.leaderOf(block.view)],
        said: [value],
        needed: 1,
        outcome: 'proposed',
      },
      ...phases.map(({ name, outcome, voted }) => {
        const voters = voted ? votersFor(node, voted) : []
        return {
          name,
          speakers: nodes,
          said: nodes.map((id) => (voters.includes(id) ? value : undefined)),
          needed: node.quorum,
          outcome: voters.length >= node.quorum ? outcome : undefined,
        }
      }),
      {
        name: 'execute',
        speakers: [self],
        said: [isFinal ? value : undefined],
        needed: 1,
        outcome: isFinal ? 'executed' : undefined,
      },
    ],
    meanings: [{ value, text: batchCell(block.requests) }],
    ...(isLocked && !isFinal && { lock: 'locked on it' }),
  }
}

/** The block of the very next view, if it extends this one. */
function directChild(node: HotStuff, { id, view }: Block): Block | undefined {
  const next = node.tree.get(view + 1)
  return next && equalBytes(next.justify.block, id) ? next : undefined
}

/** The known voters for a block: from its quorum certificate, or from the votes that this node is collecting. */
function votersFor(node: HotStuff, { id, view }: Block): NodeId[] {
  const certificates = [node.genericQC, node.lockedQC, node.tree.get(view + 1)?.justify]
  const certificate = certificates.find((known) => known && equalBytes(known.block, id))
  if (certificate) return certificate.votes.map((vote) => vote.node)
  const votes = [...node.votes].filter(
    ([, vote]) => vote.view === view && equalBytes(vote.block, id),
  )
  return votes.map(([voter]) => voter)
}
