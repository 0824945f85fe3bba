import {
  bytes,
  encode,
  natural,
  Reader,
  type SnapshotHandle,
  type SnapshotHead,
  type StateMachine,
} from '@quorate/protocol-api'
import { joinPieces, PieceReader } from '@quorate/state-machines/pieces'
import { withChecksum } from './checksummed-file.ts'
import { checkLabel, type FileStart } from './file-label.ts'

// A snapshot is a checksummed file: the sessions and the address book, each with a length prefix, then the
// state machine's bytes. Peers are sent the file without its label.

/** What a handle says: the number of the file, and the id in its label. Format 2 has no id. */
export interface SnapshotId {
  readonly number: number
  readonly id: number | undefined
}

export function handleOf({ number, id }: SnapshotId): SnapshotHandle {
  return joinPieces((id === undefined ? [number] : [number, id]).map((n) => encode(natural, n)))
}

export function snapshotIdOf(handle: SnapshotHandle): SnapshotId {
  const reader = new Reader(handle)
  return { number: reader.natural(), id: reader.left > 0 ? reader.natural() : undefined }
}

/**
 * The label of the file that a handle refers to, and where the snapshot begins in that file.
 * @param directory the id of the directory
 * @throws DataLossError if the file is missing, or is another one
 */
export function checkSnapshotLabel(
  path: string,
  { number, id }: SnapshotId,
  directory: string | undefined,
): FileStart {
  // No label has the id 0, so a handle of format 2 matches only a file without a label.
  return checkLabel(path, { directory, number, id: id ?? 0, isRequired: id !== undefined })
}

export function snapshotFile(
  head: SnapshotHead,
  machine: Iterable<Uint8Array>,
): Iterable<Uint8Array> {
  function* content() {
    yield encode(bytes, head.sessions)
    yield encode(bytes, head.addressBook)
    yield* machine
  }
  return withChecksum(content())
}

export function headOf(content: Iterable<Uint8Array>): SnapshotHead {
  return readHead(new PieceReader(content))
}

/** The part of a snapshot that the state machine wrote. */
export function machineBytesOf(content: Iterable<Uint8Array>): Iterable<Uint8Array> {
  const reader = new PieceReader(content)
  readHead(reader)
  return reader.rest()
}

function readHead(reader: PieceReader): SnapshotHead {
  // Copies, since a view would keep a whole piece in memory.
  return { sessions: new Uint8Array(reader.bytes()), addressBook: new Uint8Array(reader.bytes()) }
}

/** Parses a snapshot incrementally, and returns a function that installs it in the state machine. */
export function* preparing(
  machine: StateMachine,
  content: Iterable<Uint8Array>,
): Generator<void, () => SnapshotHead> {
  const reader = new PieceReader(content)
  const head = readHead(reader)
  const install = machine.restoring
    ? yield* machine.restoring(reader.rest())
    : () => machine.restore(joinPieces([...reader.rest()]))
  return () => {
    install()
    return head
  }
}
