import type { NodeId } from '../../model/index.ts'
import type { TendermintMessage } from './tendermint.messages.ts'
import type { Tendermint } from './tendermint.ts'

// Messages that come early are kept, but few of each validator: nobody can fill the memory of others.

/** Of each peer so many messages for the next height are kept: a round of it takes three. */
const maxAhead = 8

/** Of each validator the messages of so many rounds beyond the next are kept. More than one, as the next may be lost. */
const maxRoundsAhead = 2

/** May a message that `signer` has signed for this round of the present height be kept? */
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

/** Keeps a message for the next height until this validator is there. */
export function keepForNextHeight(
  { ahead }: Tendermint,
  from: NodeId,
  message: TendermintMessage,
): void {
  const kept = ahead.get(from) ?? []
  if (kept.length < maxAhead && !kept.includes(message)) ahead.set(from, [...kept, message])
}
