import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { Reader } from '@quorate/protocol-api/contract/schema/reader'
import { joinPieces } from '../pieces.ts'
import type { Alarm } from './alarms.ts'
import { Change, noChange } from './change.ts'
import { savedSettings } from './saved-settings.ts'
import { beginning } from './snapshot.ts'

/** The part of a snapshot that comes next. */
type Part = 'version' | 'beginning' | 'settings' | 'group' | 'end'

/**
 * Says what a snapshot holds, from its pieces as they pass. It keeps neither keys nor values. The snapshot must be as a
 * store wrote it: `withBumpedRevision` leaves compacted versions in it, which would count as keys.
 */
export class SnapshotSummary {
  /** Undefined until the snapshot's beginning has passed. */
  revision: number | undefined = undefined
  alarms: readonly Alarm[] = []
  keys = 0
  private compacted = 0
  private next: Part = 'version'
  private unread: Uint8Array[] = []
  private missingBytes = 0

  /** Takes the next piece, and ignores what follows the snapshot. @throws DecodeError or ProtobufError */
  add(piece: Uint8Array): void {
    if (this.next === 'end') return
    this.unread.push(piece)
    this.missingBytes -= piece.length
    if (this.missingBytes > 0) return
    const reader = new Reader(this.unread.length === 1 ? piece : joinPieces(this.unread))
    while (this.readPart(reader));
    this.unread = reader.left > 0 ? [reader.raw(reader.left)] : []
  }

  /** @returns false if no whole part is left */
  private readPart(reader: Reader): boolean {
    const { buffer, position: start } = reader
    if (this.next === 'end' || reader.left === 0) return false
    if (this.next === 'version') {
      const found = reader.byte()
      if (found !== 2 && found !== 3) throw new DecodeError(`a snapshot of format ${found}`)
      this.next = 'beginning'
      return true
    }
    const hasLength = buffer.subarray(start).some((byte) => byte < 0x80)
    const length = hasLength ? reader.natural() : reader.left + 1
    this.missingBytes = length - reader.left
    if (this.missingBytes > 0) reader.position = start
    else this.take(reader.raw(length))
    return this.missingBytes <= 0
  }

  private take(part: Uint8Array): void {
    if (this.next === 'beginning') {
      const { revision, compacted } = beginning.decode(part)
      this.revision = revision
      this.compacted = compacted
      this.next = 'settings'
    } else if (this.next === 'settings') {
      this.alarms = savedSettings.decode(part).alarms
      this.next = 'group'
    } else if (part.length === 0) this.next = 'end'
    else this.countKeys(new Reader(part))
  }

  /** Up to the compaction, a key has at most one version. Later, version 1 creates a key and version 0 deletes it. */
  private countKeys(records: Reader): void {
    while (records.left > 0) {
      const { modRevision, version } = new Change(records, noChange, '')
      if (modRevision <= this.compacted) this.keys += Math.min(version, 1)
      else if (version <= 1) this.keys += version === 1 ? 1 : -1
    }
  }
}
