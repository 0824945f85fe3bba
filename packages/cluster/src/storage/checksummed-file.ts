import { closeSync, createReadStream, existsSync, openSync, readSync, statSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { PieceReader, withoutPauses } from '@quorate/state-machines/pieces'
import { DataLossError, LogDamageError } from './log-format.ts'

// The format of write-once files: `QUORATE`, a version byte, the content, and the CRC-32 of all that (4
// bytes, little-endian).

const magic = 'QUORATE'
/** The version of the data directory's format. In version 1, everything was in the file `log`. */
export const formatVersion = 2
/** Releases 0.3 to 0.8 gave the file `member` this version, so that 0.2.0 would refuse it. Its content is that of version 2. */
export const upgradedFormat = 3
/** The version of a directory whose files have labels: see file-label.ts. */
export const labelledFormat = 4
/** Where the content begins, after the magic and the version. */
export const contentOffset = magic.length + 1
export const checksumBytes = 4
const lengthBytes = 4
/** The CRC-32 of any bytes that end with their own CRC-32. */
const residue = 0x2144df1c
const readBytes = 4 << 20

/** The bytes of a file with this content. */
export function* withChecksum(
  content: Iterable<Uint8Array>,
  version = formatVersion,
): Generator<Uint8Array, void> {
  const beginning = Buffer.from(magic + String.fromCharCode(version))
  let checksum = crc32(beginning)
  yield beginning
  for (const piece of content) {
    // zlib may reset the checksum when it is given an empty buffer.
    if (piece.length > 0) checksum = crc32(piece, checksum)
    yield piece
  }
  const ending = Buffer.alloc(checksumBytes)
  ending.writeUInt32LE(checksum)
  yield ending
}

/** A block that more bytes may follow: the bytes of a file of format 4, whose content begins with its length. */
export function checksummedBlock(content: Uint8Array): Uint8Array {
  const length = Buffer.alloc(lengthBytes)
  length.writeUInt32LE(content.length)
  return Buffer.concat([...withChecksum([length, content], labelledFormat)])
}

/** The content of the block that these bytes begin with, and where the block ends; undefined if it is damaged. */
export function contentOfBlock(
  bytes: Uint8Array,
): { readonly content: Uint8Array; readonly end: number } | undefined {
  const start = contentOffset + lengthBytes
  if (bytes.length < start || versionOf(bytes) !== labelledFormat) return undefined
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(contentOffset, true)
  const end = start + length + checksumBytes
  if (end > bytes.length || crc32(bytes.subarray(0, end)) !== residue) return undefined
  return { content: bytes.subarray(start, start + length), end }
}

/**
 * Verifies a file's checksum, yielding after each chunk, and returns its content.
 * @throws LogDamageError
 */
export function* verifyingChecksum(
  name: string,
  pieces: readonly Uint8Array[],
): Generator<void, Uint8Array[]> {
  let left = pieces.reduce((sum, { length }) => sum + length, 0) - checksumBytes
  if (left <= magic.length) throw new DataLossError(`${name} is cut short`)
  let checksum = 0
  const content: Uint8Array[] = []
  for (const piece of pieces) {
    if (piece.length > 0) checksum = crc32(piece, checksum)
    if (left > 0) content.push(piece.subarray(0, left))
    left -= piece.length
    yield
  }
  if (checksum !== residue) throw new DataLossError(`${name} does not match its checksum`)
  const reader = new PieceReader(content)
  const version = versionOf(Uint8Array.from({ length: magic.length + 1 }, () => reader.byte()))
  if (version !== formatVersion && version !== upgradedFormat) throw unknownFormat(name, version)
  return [...reader.rest()]
}

/** The format version in a file's first bytes; undefined if the magic does not match. */
export function versionOf(beginning: Uint8Array): number | undefined {
  return Buffer.from(magic).equals(beginning.subarray(0, magic.length))
    ? beginning[magic.length]
    : undefined
}

export function unknownFormat(name: string, version = 0): LogDamageError {
  return new LogDamageError(
    `${name} has format ${version}, and this version of Quorate reads formats up to ${labelledFormat}: run the version that wrote it`,
  )
}

/**
 * Reads and verifies a file. It blocks, so use it only at startup.
 * @param start where the file's label ends
 * @throws LogDamageError
 */
export function readChecksummed(path: string, start = 0): Uint8Array[] {
  return withoutPauses(verifyingChecksum(path, [...readChunks(path, start)]))
}

/** The bytes of a file, read as they are needed. @throws DataLossError if it is missing */
export function* readChunks(path: string, first = 0): Generator<Uint8Array, void> {
  if (!existsSync(path)) throw new DataLossError(`${path} is missing`)
  const { size } = statSync(path)
  for (let start = first; start < size; start += readBytes)
    yield readPart(path, start, Math.min(size, start + readBytes))
}

/** Verifies a file without blocking. A file that cannot be read counts as damaged. */
export async function hasValidChecksum(path: string, start = 0): Promise<boolean> {
  let checksum = 0
  try {
    for await (const chunk of createReadStream(path, { start, highWaterMark: 1 << 20 }))
      checksum = crc32(chunk, checksum)
  } catch (error) {
    if (!isMediaError(error)) throw error
    return false
  }
  return checksum === residue
}

/** Whether a read failed because of the file itself, and not for lack of memory or file descriptors. */
export function isMediaError(error: unknown): boolean {
  return ['ENOENT', 'EIO', 'EBADMSG', 'EUCLEAN'].includes(
    (error as NodeJS.ErrnoException).code ?? '',
  )
}

/** The bytes of a file from `start` to `end`; fewer if it ends before. */
export function readPart(path: string, start: number, end: number): Uint8Array {
  const file = openSync(path, 'r')
  try {
    const bytes = new Uint8Array(Math.max(0, end - start))
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start))
  } finally {
    closeSync(file)
  }
}
