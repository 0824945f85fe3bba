import { sha256 } from '@quorate/protocol-api'
import { createBase58check } from '@scure/base'

const base58Check = createBase58check(sha256)

/** No key or address is longer. Decoding takes quadratic time, so longer input is rejected first. */
const maxLength = 120

export const encodeBase58Check = base58Check.encode

/** The payload without its checksum; undefined if the text is not valid Base58Check. */
export function decodeBase58Check(text: string): Uint8Array | undefined {
  if (text.length > maxLength) return undefined
  try {
    return base58Check.decode(text)
  } catch {
    return undefined
  }
}
