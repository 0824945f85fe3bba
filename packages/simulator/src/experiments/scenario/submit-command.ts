// The command of a scripted request that submits a transaction: `submit TEXT`, or `submit#NONCE TEXT`. The nonce precedes
// the text, so that every text can be written as it is.

import type { TextWithNonce } from '@quorate/protocol-api/contract/transaction-nonce'

/** The parts of the command as they were typed. Undefined for any other command. */
export function submitCommandParts(
  command: string,
): { readonly text: string; readonly nonce: string | undefined } | undefined {
  const [, nonce, text] = /^submit(?:#(\S*))? (.*)$/s.exec(command) ?? []
  return text === undefined ? undefined : { text, nonce }
}

export function submitCommand({ text, nonce }: TextWithNonce): string {
  return `submit${nonce === undefined ? '' : `#${nonce}`} ${text}`
}
