import { bytes, encode, int, natural, option, union } from '@quorate/protocol-api'
import type { Proposal, Vote } from './tendermint.messages.ts'

const votedFor = { height: natural, round: natural, id: option(bytes) }

/** The statements that validators sign. The kind is included, so a prevote is not valid as a precommit. */
const SignedContent = union({
  proposal: { height: natural, round: natural, id: bytes, validRound: int },
  prevote: votedFor,
  precommit: votedFor,
})

/** The content that a proposer signs. It includes the value's id, not the value. */
export function signedProposal(
  { height, round, validRound }: Pick<Proposal, 'height' | 'round' | 'validRound'>,
  id: Uint8Array,
): Uint8Array {
  return encode(SignedContent, { kind: 'proposal', height, round, id, validRound })
}

/** The content that a voter signs. */
export function signedVote({
  type,
  height,
  round,
  id,
}: Pick<Vote, 'type' | 'height' | 'round' | 'id'>): Uint8Array {
  return encode(SignedContent, { kind: type, height, round, id })
}
