/** A block of SHA-1 and RIPEMD-160, in bytes. */
export const blockBytes = 64

/**
 * The message as both functions take it: then a bit that is set, zeros up to whole blocks, and at the
 * end the length in bits.
 */
export function messageBlocks(bytes: Uint8Array, littleEndian: boolean): DataView {
  const blocks = Math.ceil((bytes.length + 9) / blockBytes)
  const message = new Uint8Array(blocks * blockBytes)
  message.set(bytes)
  message[bytes.length] = 0x80
  const view = new DataView(message.buffer)
  view.setBigUint64(message.length - 8, BigInt(bytes.length) * 8n, littleEndian)
  return view
}

/** The digest that these words of 32 bits are. */
export function digestOf(words: readonly number[], littleEndian: boolean): Uint8Array {
  const digest = new Uint8Array(4 * words.length)
  const view = new DataView(digest.buffer)
  for (const [i, word] of words.entries()) view.setInt32(4 * i, word, littleEndian)
  return digest
}

export function rotate(word: number, by: number): number {
  return (word << by) | (word >>> (32 - by))
}
