import { type BlockHeader, chains, decodeHeader, headerBytes } from '@quorate/bitcoin-rules'

/** A block of a file: its bytes, not yet decoded, and its header. */
export interface StoredBlock {
  readonly bytes: Uint8Array
  readonly header: BlockHeader
}

/** The magic and the size that stand before each block in the files of Bitcoin Core. */
const frameBytes = 8
const obfuscationBytes = 8

/** The location of corrupt framing in a file. */
export interface BrokenFrame {
  /** How many blocks come before it. */
  readonly index: number
  readonly message: string
}

export interface FramedBlocks {
  readonly magic: number
  readonly blocks: readonly StoredBlock[]
  readonly broken: BrokenFrame | undefined
}

/**
 * Reads a file such as Bitcoin Core's `blk00000.dat`, where each block follows its network magic and
 * size. Trailing zeros are preallocated space.
 * @returns undefined if the file does not begin that way
 */
export function framedBlocks(bytes: Uint8Array): FramedBlocks | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const magic = bytes.length < frameBytes ? undefined : view.getUint32(0, true)
  if (magic === undefined || !chains.some((chain) => chain.magic === magic)) return undefined
  const blocks: StoredBlock[] = []
  const end = (message?: string) => ({
    magic,
    blocks,
    broken: message === undefined ? undefined : { index: blocks.length, message },
  })
  for (let at = 0; at < bytes.length; ) {
    if (at + frameBytes > bytes.length) return end(`${bytes.length - at} bytes are left over`)
    const found = view.getUint32(at, true)
    const size = view.getUint32(at + 4, true)
    if (found === 0 && size === 0) return end()
    if (found !== magic) return end(`no magic of the network at byte ${at} of the file`)
    const from = at + frameBytes
    at = from + size
    if (size < headerBytes || at > bytes.length) {
      return end(`a block of ${size} bytes at byte ${from}, in a file of ${bytes.length}`)
    }
    blocks.push(storedBlock(bytes.subarray(from, at)))
  }
  return end()
}

export function storedBlock(bytes: Uint8Array): StoredBlock {
  return { bytes, header: decodeHeader(bytes.subarray(0, headerBytes)) }
}

/**
 * Removes the XOR obfuscation that Bitcoin Core has applied to its block files since version 28, so that
 * virus scanners do not flag them. The key is in `xor.dat` beside them.
 */
export function withoutMask(bytes: Uint8Array, key: Uint8Array): Uint8Array {
  if (key.length !== obfuscationBytes || key.every((byte) => byte === 0)) return bytes
  return bytes.map((byte, i) => byte ^ (key[i % obfuscationBytes] as number))
}
