import { utf8Bytes } from '@quorate/primitives/utf8'
import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { bytes, natural } from '@quorate/protocol-api/contract/schema/scalars'
import { encode } from '@quorate/protocol-api/contract/schema/type'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { decodeSnapshot } from '../key-value-snapshot.ts'
import { joinPieces, PieceReader } from '../pieces.ts'
import { HistoryBuilder } from './history-builder.ts'
import { type Lease, Leases } from './leases.ts'
import { MvccHistory } from './mvcc-history.ts'
import { bigInt64, byteString, int64, list, message, nested } from './protobuf.ts'

/**
 * The first byte of a snapshot, to be changed with its format. Format 1 is that of `KeyValueStore`. Format 2 also
 * lists the live keys at its end.
 */
const version = 3

const lease = message({
  id: bigInt64(1),
  ttlSeconds: int64(2),
  serial: int64(3),
  deadlineMs: int64(4),
})
/** The metadata with which a snapshot begins. */
export const beginning = message({
  revision: int64(1),
  compacted: int64(2),
  leases: list(nested(3, lease)),
  leaseTimeMs: int64(4),
  lastLeaseSerial: int64(5),
})

/** The size at which a group is full. */
const groupBytes = 32 << 10

/**
 * A snapshot consists of the version, the store's metadata, and all uncompacted changes. The changes come
 * in length-prefixed groups, terminated by an empty group. Equal stores give equal bytes.
 * @param settings the rest of the store's state, which is small
 */
export function snapshotPieces(
  history: MvccHistory,
  leases: Leases,
  settings: Uint8Array,
): Generator<Uint8Array, void> {
  const writer = new Writer()
  writer.byte(version)
  writer.bytes(
    beginning.encode({
      revision: history.revision,
      compacted: history.compacted,
      leases: leases.ids().map((id) => ({ id, ...(leases.get(id) as Lease) })),
      leaseTimeMs: leases.timeMs,
      lastLeaseSerial: leases.lastSerial,
    }),
  )
  writer.bytes(settings)
  const groups = history.keptRecords(groupBytes)
  return (function* inOrder() {
    yield writer.finish()
    for (const group of groups) yield joinPieces([encode(natural, group.length), group])
    yield Uint8Array.of(0)
  })()
}

/**
 * The same snapshot with a revision that is higher by `amount`, and with its history marked as compacted. After
 * a restore, no revision is then used twice, and watches that resume fail instead of skipping events.
 * @throws DecodeError or ProtobufError if these bytes are no snapshot
 */
export function* withBumpedRevision(
  pieces: Iterable<Uint8Array>,
  amount: number,
): Generator<Uint8Array, void> {
  const reader = new PieceReader(pieces)
  const found = reader.byte()
  const saved = beginning.decode(reader.bytes())
  const revision = saved.revision + amount
  yield Uint8Array.of(found)
  yield encode(bytes, beginning.encode({ ...saved, revision, compacted: revision }))
  yield* reader.rest()
}

/** The revision of a snapshot. @throws DecodeError or ProtobufError if these bytes are no snapshot */
export function revisionOfSnapshot(pieces: Iterable<Uint8Array>): number {
  const reader = new PieceReader(pieces)
  reader.byte()
  return beginning.decode(reader.bytes()).revision
}

function* readingGroups(
  reader: PieceReader,
  take: (group: Uint8Array) => void,
): Generator<void, void> {
  for (let group = reader.bytes(); group.length > 0; group = reader.bytes()) {
    take(group)
    yield
  }
}

/** The contents of a snapshot. */
export interface StoreState {
  readonly history: MvccHistory
  readonly leases: Leases
  readonly settings: Uint8Array
}

/**
 * Reads a snapshot, yielding after each group.
 * @throws DecodeError or ProtobufError if these bytes are no snapshot
 */
export function* readingSnapshot(pieces: Iterable<Uint8Array>): Generator<void, StoreState> {
  const reader = new PieceReader(pieces)
  const leases = new Leases()
  const found = reader.byte()
  if (found === 1) {
    const history = new MvccHistory()
    for (const [key, value] of decodeSnapshot(
      joinPieces([Uint8Array.of(found), ...reader.rest()]),
    )) {
      history.inherit(byteString(utf8Bytes(key)), byteString(value))
      yield
    }
    return { history, leases, settings: new Uint8Array() }
  }
  if (found !== version && found !== 2)
    throw new DecodeError(`a snapshot of format ${found}, and not ${version}`)
  const { revision, compacted, ...saved } = beginning.decode(reader.bytes())
  for (const { id, ttlSeconds, serial, deadlineMs } of saved.leases)
    leases.grant(id, ttlSeconds, serial, deadlineMs)
  leases.timeMs = saved.leaseTimeMs
  leases.lastSerial = saved.lastLeaseSerial
  const settings = reader.bytes()
  const builder = new HistoryBuilder(leases)
  yield* readingGroups(reader, (group) => builder.add(group))
  if (found === 2) yield* readingGroups(reader, () => {})
  if (!reader.isAtEnd) throw new DecodeError('bytes after the end of a snapshot')
  const history = yield* builder.finishing(revision, compacted)
  return { history, leases, settings }
}
