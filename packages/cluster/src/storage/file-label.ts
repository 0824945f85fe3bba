import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import {
  decode,
  encode,
  type Infer,
  natural,
  nodeId,
  option,
  struct,
  text,
} from '@quorate/protocol-api'
import { EntryId } from '@quorate/protocols/members/entry-id'
import { InitialCluster } from '@quorate/protocols/members/member-identity'
import {
  checksumBytes,
  checksummedBlock,
  contentOfBlock,
  isMediaError,
  labelledFormat,
  readPart,
  versionOf,
} from './checksummed-file.ts'
import { DataLossError } from './log-format.ts'

// A checksum shows that a file is whole, but not that it is the right file. So in format 4, each file begins with a
// label: a block with a checksum of its own. The rest of the file is as in format 2, which is also the format in
// which peers send each other snapshots.

/** The data directory that a file was written for. */
export const FileOwner = struct({
  /** The directory's id, which is random. */
  directory: text,
  node: nodeId,
  cluster: option(InitialCluster),
})
export type FileOwner = Infer<typeof FileOwner>

export { EntryId }

const FileLabel = struct({
  owner: FileOwner,
  /** The number in the file's name. */
  number: natural,
  /** A random number, by which other files refer to this content. */
  id: natural,
  /** The last entry that a snapshot or a checkpoint holds, or the entry after which a segment begins. */
  entry: option(EntryId),
})
export type FileLabel = Infer<typeof FileLabel>

/** The label of a file, and the offset at which the rest begins. A file of format 2 has no label. */
export interface FileStart {
  readonly label: FileLabel | undefined
  readonly start: number
}

/** What a label must say. Whatever is left out is not compared. */
export interface ExpectedLabel {
  readonly directory?: string | undefined
  readonly number: number
  readonly id?: number | undefined
  readonly isRequired: boolean
}

/** A label holds a cluster's name, which comes from a command line. */
export const maxLabelBytes = 256 << 10
const shortLabelBytes = 4 << 10

export function newFileId(): number {
  return randomInt(1, 2 ** 32)
}

/** Returns no bytes for a file of format 2, which has no label. */
export function encodeLabel(label: FileLabel | undefined): Uint8Array {
  return label ? checksummedBlock(encode(FileLabel, label)) : new Uint8Array(0)
}

/** @throws DataLossError if the file is missing, or its label is damaged */
export function readLabel(path: string): FileStart {
  if (!existsSync(path)) throw new DataLossError(`${path} is missing`)
  const first = readPart(path, 0, shortLabelBytes)
  const version = versionOf(first) ?? 0
  if (version > 0 && version < labelledFormat) return { label: undefined, start: 0 }
  if (first.length <= checksumBytes) throw new DataLossError(`${path} is cut short`)
  const block = contentOfBlock(first) ?? contentOfBlock(readPart(path, 0, maxLabelBytes))
  if (block === undefined) throw new DataLossError(`${path} does not match its checksum`)
  return { label: decode(FileLabel, block.content), start: block.end }
}

/** Undefined if the file is missing, has no label, or has a damaged one. */
export function readableLabel(path: string): FileLabel | undefined {
  try {
    return readLabel(path).label
  } catch (error) {
    if (error instanceof DataLossError || isMediaError(error)) return undefined
    throw error
  }
}

/** @throws DataLossError unless the file is the expected one */
export function checkLabel(path: string, expected: ExpectedLabel): FileStart {
  const found = readLabel(path)
  const mismatch = mismatchOf(found.label, expected)
  if (mismatch !== undefined) throw new DataLossError(`${path} ${mismatch}`)
  return found
}

/** How a label differs from the expected one, as the rest of a sentence about its file. */
export function mismatchOf(
  label: FileLabel | undefined,
  { directory, number, id, isRequired }: ExpectedLabel,
): string | undefined {
  if (label === undefined)
    return isRequired
      ? 'is a file of an earlier format, which this directory no longer has'
      : undefined
  if (directory !== undefined && label.owner.directory !== directory)
    return fromOtherDirectory(label.owner)
  if (label.number !== number) return `is a copy of another file, whose number was ${label.number}`
  return id === undefined || label.id === id ? undefined : 'is not the file that the log refers to'
}

export function fromOtherDirectory({ node }: Pick<FileOwner, 'node'>): string {
  return `comes from another data directory, which belonged to node ${node}`
}
