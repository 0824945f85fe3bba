import type { NodeId } from '@quorate/protocol-api'
import type { TendermintMessage } from './tendermint.messages.ts'
import type { Tendermint } from './tendermint.ts'

// Messages for future rounds and heights are buffered, with a limit per validator to bound memory.

/** The maximum number of messages per peer for the next height. One round needs three. */
const maxAhead = 8

/** The number of future rounds buffered per validator. More than one, because the next may be lost. */
const maxRoundsAhead = 2

/** May a message that `signer` has signed for this round of the current height be kept? */
export function mayKeep(validator: Tendermint, round: number, signer: NodeId): boolean {
  if (round <= validator.round + 1) return true
  let ahead = 0
  for (const other of validator.rounds.keys()) {
    if (!isHeardIn(validator, other, signer)) continue
    if (other === round) return true
    if (other > validator.round + 1) ahead += 1
  }
  return ahead < maxRoundsAhead
}

function isHeardIn(validator: Tendermint, round: number, signer: NodeId): boolean {
  const { proposals, prevotes, precommits } = validator.roundAt(round)
  return (
    prevotes.byVoter.has(signer) ||
    precommits.byVoter.has(signer) ||
    (proposals.length > 0 && validator.proposer(validator.height, round) === signer)
  )
}

/** Buffers a message for the next height until this validator gets there. */
export function keepForNextHeight(
  { ahead }: Tendermint,
  from: NodeId,
  message: TendermintMessage,
): void {
  const kept = ahead.get(from) ?? []
  if (kept.length < maxAhead && !kept.includes(message)) ahead.set(from, [...kept, message])
}
