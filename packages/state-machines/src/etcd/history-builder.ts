import type { Reader } from '@quorate/protocol-api/contract/schema/reader'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { Change, noChange } from './change.ts'
import { ChangeList } from './change-list.ts'
import { KeySort } from './key-sort.ts'
import type { Leases } from './leases.ts'
import { MvccHistory } from './mvcc-history.ts'
import { byteString } from './protobuf.ts'

const kinds = { deletion: 0, put: 1, leasedPut: 2 } as const
const changesPerStep = 2_000

/**
 * Builds an `MvccHistory` from the changes in a snapshot. They arrive in revision order, and are indexed
 * at the end.
 */
export class HistoryBuilder {
  private readonly changes = new ChangeList()
  private readonly history = new MvccHistory(this.changes)
  // By the serial number of a change:
  private readonly keys = new KeySort()
  private readonly kinds = new Writer()
  private readonly leases: Leases

  /** @param leases the leases to which the keys are attached */
  constructor(leases: Leases) {
    this.leases = leases
  }

  /** Takes a group of records. @throws DecodeError */
  add(records: Uint8Array): void {
    this.changes.appendRecords(records, (reader) => this.read(reader))
  }

  private read(reader: Reader): Change {
    const { buffer, position: start } = reader
    const keyLength = reader.count(1)
    this.keys.add(buffer, reader.position, reader.position + keyLength)
    reader.position = start
    // Only its numbers are needed, so no string is made of its key.
    const change = new Change(reader, noChange, '')
    if (change.version === 0) this.kinds.byte(kinds.deletion)
    else this.kinds.byte(change.lease === 0n ? kinds.put : kinds.leasedPut)
    return change
  }

  *finishing(revision: number, compacted: number): Generator<void, MvccHistory> {
    const order = yield* this.keys.sorting()
    for (let start = 0; start < order.length; start += changesPerStep) {
      this.connect(order, start, Math.min(order.length, start + changesPerStep))
      yield
    }
    const history = Object.assign(this.history, { revision, newest: revision })
    // A snapshot whose revision was bumped still has its compacted versions, which would count against the quota.
    history.compact(compacted)
    while (history.clear()) yield
    return history
  }

  /** In this order the changes of a key follow each other. The last of them goes into an index. */
  private connect(order: Uint32Array, start: number, end: number): void {
    for (let index = start; index < end; index += 1) {
      const serial = order[index] as number
      const next = order[index + 1]
      if (next !== undefined && this.keys.compare(serial, next) === 0)
        this.changes.link(serial, next)
      else this.index(serial)
    }
  }

  private index(serial: number): void {
    const { keys, history } = this
    const kind = this.kinds.buffer[serial]
    const start = keys.startOf(serial)
    const end = keys.startOf(serial + 1)
    const index = kind === kinds.deletion ? history.deleted : history.live
    index.push(keys.bytes, start, end, serial)
    if (kind !== kinds.leasedPut) return
    const { lease, key } = this.changes.get(serial, byteString(keys.bytes, start, end)) as Change
    this.leases.attach(lease, key)
  }
}
