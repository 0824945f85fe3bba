import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import { mixBytes } from '@quorate/protocol-api/contract/schema/hash'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'

/** A state that a node stores instead of the entries that led to it. */
export interface Snapshot {
  /** The entry, block or sequence number that it follows. */
  readonly after: number
  readonly content: Uint8Array
}

interface First {
  readonly fingerprint: string
  readonly node: NodeId
  readonly event: number
}

/**
 * Correct nodes have equal snapshots after the same entries, whether they made or received them. Responses to
 * clients may reveal a wrong state only late, or never.
 */
export class SnapshotsAgree implements Checker {
  readonly property = 'snapshots agree'
  readonly kind = 'safety'
  violation: Violation | undefined
  private comparisons = 0
  private readonly snapshotIn: (record: never) => Snapshot | undefined
  private readonly firsts = new Map<number, First>()

  /** @param snapshotIn the snapshot that a record of the protocol holds, if any */
  constructor(snapshotIn: (record: never) => Snapshot | undefined) {
    this.snapshotIn = snapshotIn
  }

  get examined(): Examined {
    return examined(this.comparisons, 'pair of snapshots', 'pairs of snapshots')
  }

  recorded(node: NodeId, record: unknown, { event }: Moment): void {
    const snapshot = this.snapshotIn(record as never)
    if (snapshot === undefined) return
    const { after, content } = snapshot
    const fingerprint = `${mixBytes(1, content)} ${mixBytes(2, content)}`
    const first = this.firsts.get(after)
    if (first) this.comparisons++
    if (first === undefined) this.firsts.set(after, { fingerprint, node, event })
    else if (first.fingerprint !== fingerprint) {
      this.violation ??= {
        property: this.property,
        message: `nodes ${first.node} and ${node} keep different states after ${after}`,
        nodes: [first.node, node],
        events: [first.event, event],
      }
    }
  }
}
