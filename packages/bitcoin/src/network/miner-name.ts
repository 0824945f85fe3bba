/** A miner's name is a label in its coinbases. Anybody can choose any name, so no money is ever sent to one. */

import { pushOf, pushOfHeight, Transaction } from '@quorate/bitcoin-rules'

const maxNameBytes = 32
/** These could move a terminal's cursor, or reverse the text that follows the name. */
const controlCharacters = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu
/** `Nakamoto` pushes eight bytes after the height. */
const extraNoncePushBytes = 9

/** @throws RangeError */
export function checkName(name: string): void {
  if (name === '' || decodeName(Buffer.from(name)) !== name)
    throw new RangeError(
      `a name must have 1 to ${maxNameBytes} bytes, no control characters, and no spaces at its ends`,
    )
}

/** Makes a printable name of any bytes. */
export function decodeName(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, maxNameBytes)).toString()
  return text.replace(controlCharacters, '\ufffd').trim()
}

export function withName(coinbase: Transaction, name: string): Transaction {
  const inputs = coinbase.inputs.map((input) => ({
    ...input,
    unlockingScript: Uint8Array.of(...input.unlockingScript, ...pushOf(Buffer.from(name))),
  }))
  return new Transaction({ ...coinbase, inputs })
}

/** Undefined if the coinbase has no name, for example because another program mined it. */
export function nameIn({ inputs }: Transaction, height: number): string | undefined {
  const push = inputs[0]?.unlockingScript.subarray(
    pushOfHeight(height).length + extraNoncePushBytes,
  )
  if (push === undefined || push[0] !== push.length - 1) return undefined
  return decodeName(push.subarray(1)) || undefined
}
