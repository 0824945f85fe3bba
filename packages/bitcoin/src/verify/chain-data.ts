import { decodeBlock, decodeHeader, headerBytes } from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'
import { type BrokenFrame, framedBlocks, type StoredBlock, storedBlock } from './stored-blocks.ts'

/** The input to verify: concatenated 80-byte headers, or blocks. */
export type ChainData =
  | { readonly kind: 'headers'; readonly headers: Uint8Array }
  | {
      readonly kind: 'blocks'
      readonly blocks: readonly StoredBlock[]
      /** The network magic, if the blocks are framed with one. */
      readonly magic?: number
      readonly broken?: BrokenFrame | undefined
    }

/** These bytes are neither headers nor blocks. */
export class NoChainError extends Error {
  override readonly name = 'NoChainError'
}

/**
 * Detects whether the bytes are headers or blocks, in binary or hex. Each line of hex is a block or some
 * headers.
 * @throws NoChainError if they are neither
 */
export function chainDataOf(bytes: Uint8Array): ChainData {
  if (bytes.length === 0) throw new NoChainError('it is empty')
  const lines = hexadecimalLines(bytes)
  if (lines === undefined) return binaryData(bytes)
  if (lines.every((line) => line.length % headerBytes === 0 && !isBlock(line))) {
    return binaryData(Buffer.concat(lines))
  }
  if (lines.some((line) => line.length < headerBytes)) {
    throw new NoChainError(`a line is shorter than a header, which has ${2 * headerBytes} digits`)
  }
  return { kind: 'blocks', blocks: lines.map(storedBlock) }
}

function binaryData(bytes: Uint8Array): ChainData {
  const framed = framedBlocks(bytes)
  if (framed !== undefined) return { kind: 'blocks', ...framed }
  if (isBlock(bytes)) return { kind: 'blocks', blocks: [storedBlock(bytes)] }
  if (bytes.length % headerBytes === 0) {
    if (bytes.length === headerBytes || areLinked(bytes)) return { kind: 'headers', headers: bytes }
  } else if (bytes.length > headerBytes && startsWithWork(bytes)) {
    return { kind: 'blocks', blocks: [storedBlock(bytes)] }
  }
  throw new NoChainError('it holds neither headers of 80 bytes nor blocks')
}

function isBlock(bytes: Uint8Array): boolean {
  try {
    decodeBlock(bytes)
    return true
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}

/** Whether any header links to the previous one. One corrupted header must not hide the others. */
function areLinked(bytes: Uint8Array): boolean {
  let previous = ''
  for (let at = 0; at < bytes.length; at += headerBytes) {
    const header = decodeHeader(bytes.subarray(at, at + headerBytes))
    if (header.previous === previous) return true
    previous = header.id
  }
  return bytes.length === 2 * headerBytes
}

/** A hash with this many leading zeros is not an accident. */
const minZeros = 8

function startsWithWork(bytes: Uint8Array): boolean {
  return storedBlock(bytes).header.id.startsWith('0'.repeat(minZeros))
}

/** The lines of a text of nothing but hex digits, as bytes. */
function hexadecimalLines(bytes: Uint8Array): Uint8Array[] | undefined {
  const isText = bytes.subarray(0, 2 * headerBytes).every((byte) => byte < 0x80)
  if (!isText) return undefined
  const lines = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    .toString('latin1')
    .split(/\s+/)
    .filter((line) => line !== '')
  const isHexadecimal = lines.every((line) => line.length % 2 === 0 && /^[\da-f]+$/i.test(line))
  return isHexadecimal ? lines.map((line) => Buffer.from(line, 'hex')) : undefined
}
