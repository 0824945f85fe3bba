import type { VotesSummary } from '@quorate/protocol-api'
import { hashName } from '@quorate/protocol-api/text/caption-text'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { Ballot } from '../pbft.state.ts'
import type { Pbft } from '../pbft.ts'

/** The sequence numbers that are being voted on, and the one that was executed last. */
export function pbftVotes(node: Pbft): VotesSummary[] {
  const votes: VotesSummary[] = []
  for (let sequence = Math.max(1, node.executed); sequence <= node.highest; sequence += 1) {
    const summary = votesOn(node, sequence)
    if (summary) votes.push(summary)
  }
  return votes
}

/** The three phases of one sequence number (§4.2), as this replica has seen them. */
export function votesOn(node: Pbft, sequence: number): VotesSummary | undefined {
  const entry = node.log.get(sequence)
  const ballots = node.ballots.get(sequence)
  if (entry === undefined && ballots === undefined) return undefined
  const { nodes, self } = node.host
  const { quorum } = node
  const proposal = entry?.prePrepare
  const view = proposal?.view ?? node.view
  const primary = node.primaryOf(view)
  const proposed = proposal && hashName(proposal.digest)
  const inView = (ballot: Ballot | undefined) =>
    ballot?.view === view ? hashName(ballot.digest) : undefined
  const isPrepared = entry?.prepared?.prePrepare.view === view
  const committed = entry?.committed && hashName(entry.committed.digest)
  return {
    subject: { name: 'sequence number', number: sequence },
    period: { name: 'view', number: view },
    phases: [
      {
        name: 'pre-prepare',
        speakers: [primary],
        said: [proposed],
        needed: 1,
        outcome: proposed && 'accepted',
      },
      {
        name: 'prepare',
        speakers: nodes,
        // The primary's pre-prepare counts as its prepare.
        said: nodes.map((id) => (id === primary ? proposed : inView(ballots?.prepares[id]))),
        needed: quorum,
        outcome: isPrepared ? 'prepared' : undefined,
      },
      {
        name: 'commit',
        speakers: nodes,
        said: nodes.map((id) => inView(ballots?.commits[id])),
        needed: quorum,
        outcome: committed && 'committed',
      },
      {
        name: 'execute',
        speakers: [self],
        said: [sequence <= node.executed ? committed : undefined],
        needed: 1,
        outcome: sequence <= node.executed ? 'executed' : undefined,
      },
    ],
    meanings: (entry?.batches ?? []).map(({ digest, batch }) => ({
      value: hashName(digest),
      text: batchCell(batch.requests),
    })),
  }
}
