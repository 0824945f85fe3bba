import type { NodeId, ValueMeaning, VotesSummary } from '@quorate/protocol-api'
import { hashName } from '@quorate/protocol-api/text/caption-text'
import { batchCell } from '@quorate/state-machines/command-cell'
import { Round, type VoteSet } from '../tendermint.state.ts'
import type { Tendermint } from '../tendermint.ts'

/** The label of a vote for no block. */
const nil = 'nil'

/** The current round, and the height that was decided last. */
export function tendermintVotes(node: Tendermint): VotesSummary[] {
  const decided = node.height > node.discarded ? [decidedHeight(node, node.height - 1)] : []
  return node.step === 'newHeight' ? decided : [...decided, currentRound(node)]
}

/** The voters, each repeated once per unit of voting power. */
export function voters(node: Tendermint): NodeId[] {
  return node.host.nodes.flatMap((id) => new Array<NodeId>(node.powerOf(id)).fill(id))
}

function currentRound(node: Tendermint): VotesSummary {
  const { height, lockedRound, lockedValue, round } = node
  const held = node.rounds.get(round) ?? Round.initial()
  const [first] = held.proposals
  const proposed = first && hashName(first.id)
  return {
    subject: { name: 'height', number: height },
    period: { name: 'round', number: round },
    phases: [
      {
        name: 'propose',
        speakers: [node.proposer(height, round)],
        said: [proposed],
        needed: 1,
        outcome: first && (first.valid ? 'valid' : 'not valid'),
      },
      phase(node, 'prevote', held.prevotes),
      phase(node, 'precommit', held.precommits),
      {
        name: 'decide',
        speakers: [node.host.self],
        said: [undefined],
        needed: 1,
        outcome: undefined,
      },
    ],
    meanings: held.proposals.map(({ id, proposal }) => meaning(id, proposal.value.requests)),
    ...(lockedValue && {
      lock: `locked on ${batchCell(lockedValue.requests)} since round ${lockedRound}`,
    }),
  }
}

function phase(node: Tendermint, name: 'prevote' | 'precommit', votes: VoteSet) {
  const speakers = voters(node)
  const quorum = node.quorumIn(votes)
  return {
    name,
    speakers,
    said: speakers.map((id) => {
      const vote = votes.byVoter.get(id)
      return vote && (vote.id ? hashName(vote.id) : nil)
    }),
    needed: node.quorum,
    outcome: quorum && (quorum.id ? `${name} quorum` : 'no block'),
  }
}

/** For a decided height only the commit certificate is kept: the precommits of the deciding round. */
function decidedHeight(node: Tendermint, height: number): VotesSummary {
  const { block, certificate } = node.commitAt(height)
  const id = certificate.id as Uint8Array
  const value = hashName(id)
  const speakers = voters(node)
  const signers = new Set(certificate.signatures.map(({ voter }) => voter))
  return {
    subject: { name: 'height', number: height },
    period: { name: 'round', number: certificate.round },
    phases: [
      {
        name: 'precommit',
        speakers,
        said: speakers.map((voter) => (signers.has(voter) ? value : undefined)),
        needed: node.quorum,
        outcome: 'precommit quorum',
      },
      { name: 'decide', speakers: [node.host.self], said: [value], needed: 1, outcome: 'decided' },
    ],
    meanings: [meaning(id, block.requests)],
  }
}

function meaning(id: Uint8Array, requests: readonly { readonly body: Uint8Array }[]): ValueMeaning {
  return { value: hashName(id), text: batchCell(requests) }
}
