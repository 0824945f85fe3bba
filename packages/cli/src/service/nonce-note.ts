import { BadRequestError, type Client, RefusedError, UnknownOutcomeError } from '@quorate/cluster'
import { shellWord } from '@quorate/core/experiments/scenario/flag-words'
import { withoutNonce } from '@quorate/core/model/chain-state'
import { oneLine } from '@quorate/engines/usage-error'

/** What a chain with a state makes of a text that ends in a nonce. */
export interface NonceNote {
  /** The text that the rule `apply` gets. */
  readonly ruleSees: string
  /** What to submit instead, if the rule is to get the whole text. */
  readonly toSendWhole: string
}

/** Undefined unless the text ends in a nonce, and the chain has a state. Other chains do not read transactions. */
export async function nonceNote(client: Client, text: string): Promise<NonceNote | undefined> {
  const ruleSees = withoutNonce(text)
  if (ruleSees === text || !(await hasState(client))) return undefined
  return { ruleSees, toSendWhole: `${text} #1` }
}

export function nonceText({ ruleSees, toSendWhole }: NonceNote): string {
  const sees = `Note: the rule apply sees ${oneLine(shellWord(ruleSees))}, without the nonce.`
  // With two nonces, the user has followed the advice already.
  if (withoutNonce(ruleSees) !== ruleSees) return sees
  // A text with escaped characters would be another text if it were pasted.
  const advice =
    oneLine(toSendWhole) === toSendWhole ? `submit ${shellWord(toSendWhole)}` : "add ' #1' to it"
  return `${sees} To send the text whole, ${advice}.`
}

/** A read tells this for the nodes of every release. */
async function hasState(client: Client): Promise<boolean> {
  try {
    await client.readState('')
    return true
  } catch (error) {
    const failures = [BadRequestError, RefusedError, UnknownOutcomeError]
    if (failures.some((failure) => error instanceof failure)) return false
    throw error
  }
}
