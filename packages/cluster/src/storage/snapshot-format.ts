import { joinPieces, PieceReader } from '@quorate/core/machines'
import {
  bytes,
  decode,
  encode,
  natural,
  type SnapshotHandle,
  type SnapshotHead,
  type StateMachine,
} from '@quorate/core/model'
import { withChecksum } from './checksummed-file.ts'

// A snapshot is a checksummed file: the sessions and the address book, each with a length prefix, then the
// state machine's bytes. Peers are sent the file as it is. Its handle is its number.

export function handleOf(number: number): SnapshotHandle {
  return encode(natural, number)
}

export function numberOf(handle: SnapshotHandle): number {
  return decode(natural, handle)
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
