import { expect, test } from 'vitest'
import { Attestation, Checkpoint } from '../gasper.messages.ts'
import { offenceText, VoteLedger } from './vote-ledger.ts'

/** Each link is a source epoch and a target epoch, and perhaps a letter for the head: `02`, `02b`. */
function offenceIn(links: string): string | undefined {
  const ledger = new VoteLedger()
  for (const link of links.split(' ')) {
    const at = (place: number) => Checkpoint({ epoch: Number(link[place]), root: '' })
    const vote = { slot: 0, head: link.slice(2), source: at(0), target: at(1), validators: [7] }
    ledger.addVote(Attestation({ ...vote, signature: new Uint8Array(0) }))
  }
  const offence = ledger.offences.get(7)
  return offence && offenceText(offence)
}

test.each([
  ['01 01 02 13 35', undefined],
  ['35 13 02 01', undefined],
  ['01 12 12b', 'a double vote in epoch 2'],
  ['01 12 05', 'a surround vote, 0 → 5 around 1 → 2'],
  ['05 56 23', 'a surround vote, 0 → 5 around 2 → 3'],
])('the votes %s contain: %s', (links, offence) => {
  expect(offenceIn(links)).toBe(offence)
})
