import { type Digest, equalBytes, machine } from '@quorate/protocol-api'
import {
  type Batch,
  type NewView,
  nullBatch,
  nullDigest,
  PbftCommand,
  PbftMessage,
  PbftRecord,
  type PrePrepare,
  type StableCertificate,
} from './pbft.messages.ts'
import { pbftParameters } from './pbft.parameters.ts'
import { type LogEntry, pbftState } from './pbft.state.ts'

/**
 * PBFT's durable state: the view, the log between the watermarks, and the stable checkpoint below it. The
 * paper's replicas keep these in memory, and at most f may ever lose them. Here they are on disk, and survive
 * a crash of all replicas at once.
 */
export abstract class PbftLog extends machine({
  state: pbftState,
  message: PbftMessage,
  record: PbftRecord,
  command: PbftCommand,
  timers: ['viewChange', 'status'],
  parameters: pbftParameters,
}) {
  /** The only code that writes durable fields, both in normal operation and during WAL replay. */
  apply(record: PbftRecord): void {
    switch (record.kind) {
      case 'prePrepare': {
        const { prePrepare, batch } = record
        const entry = this.entryFor(prePrepare.sequence)
        entry.prePrepare = prePrepare
        keepBatch(entry, prePrepare.digest, batch)
        break
      }
      case 'batch':
        keepBatch(this.entryFor(record.sequence), record.digest, record.batch)
        break
      case 'prepared': {
        const { certificate } = record
        this.entryFor(certificate.prePrepare.sequence).prepared = certificate
        break
      }
      case 'committed': {
        const { certificate, batch } = record
        const entry = this.entryFor(certificate.sequence)
        entry.committed = certificate
        if (batch !== undefined) keepBatch(entry, certificate.digest, batch)
        break
      }
      case 'viewChange':
        this.view = record.view
        this.changing = true
        this.newView = undefined
        break
      case 'newView':
        this.applyNewView(record.newView)
        break
      case 'stable':
        this.applyStable(record.certificate, record.content)
        break
    }
  }

  private applyNewView(newView: NewView): void {
    this.view = newView.view
    this.changing = false
    this.newView = newView
    this.acceptOrdered(this.lowWatermark)
  }

  /** Accepts the pre-prepares in O after sequence number `after`, up to the high watermark. */
  private acceptOrdered(after: number): void {
    for (const prePrepare of this.orderedAfter(after)) {
      this.entryFor(prePrepare.sequence).prePrepare = prePrepare
    }
  }

  /** The pre-prepares in the current view's O after this sequence number, up to the high watermark. */
  orderedAfter(after: number): PrePrepare[] {
    const prePrepares = this.newView?.prePrepares ?? []
    return prePrepares.filter(({ sequence }) => sequence > after && this.isInWindow(sequence))
  }

  private applyStable(certificate: StableCertificate, content: Uint8Array): void {
    const { sequence } = certificate
    const { highWatermark } = this
    for (let n = this.lowWatermark + 1; n <= highWatermark && n <= sequence; n += 1) {
      this.log.delete(n)
    }
    this.stable = certificate
    this.stableContent = content
    // A replica that was behind when it entered the view had no room for all of O.
    this.acceptOrdered(highWatermark)
  }

  private entryFor(sequence: number): LogEntry {
    let entry = this.log.get(sequence)
    if (entry === undefined) {
      entry = { prePrepare: undefined, prepared: undefined, committed: undefined, batches: [] }
      this.log.set(sequence, entry)
    }
    return entry
  }

  /** h: the sequence number of the last stable checkpoint (§4.3). */
  get lowWatermark(): number {
    return this.stable === undefined ? 0 : this.stable.sequence
  }

  /** H = h + k (§4.3). */
  get highWatermark(): number {
    return this.lowWatermark + this.parameters.logWindow
  }

  isInWindow(sequence: number): boolean {
    return sequence > this.lowWatermark && sequence <= this.highWatermark
  }

  /** The batch with this digest, if the replica has it. */
  batchOf(entry: LogEntry, digest: Digest): Batch | undefined {
    const { batches } = entry
    for (let i = batches.length - 1; i >= 0; i -= 1) {
      const known = batches[i] as { digest: Digest; batch: Batch }
      if (equalBytes(known.digest, digest)) return known.batch
    }
    return equalBytes(digest, nullDigest) ? nullBatch : undefined
  }
}

function keepBatch(entry: LogEntry, digest: Digest, batch: Batch): void {
  if (entry.batches.some((known) => equalBytes(known.digest, digest))) return
  entry.batches.push({ digest, batch })
}
