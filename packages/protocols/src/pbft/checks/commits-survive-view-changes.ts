import {
  type Checker,
  type Digest,
  equalBytes,
  type Invariant,
  type Moment,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'
import type { PbftRecord } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'

const property = 'commits survive view changes'

/** A certificate of one sequence number, and where it was seen. */
interface Seen {
  readonly view: number
  readonly digest: Digest
  readonly node: NodeId
  readonly event: number
}

/** Has a later view prepared another batch than the one that is committed? */
function conflict(
  committed: Pick<Seen, 'view' | 'digest'>,
  prepared: Pick<Seen, 'view' | 'digest'>,
): boolean {
  return committed.view < prepared.view && !equalBytes(committed.digest, prepared.digest)
}

/**
 * Once a batch is committed in one view, no later view prepares another one for its sequence number (§4.5.1).
 * The view change exists to ensure this. A violation shows before any replica executes a wrong batch.
 */
export class CommitsSurviveViewChanges implements Checker<Pbft> {
  readonly property = property
  readonly kind = 'safety'
  violation: Violation | undefined
  /** By sequence number, the proof of the lowest view. */
  private readonly committed = new Map<number, Seen>()
  /** By sequence number, the latest proof. */
  private readonly prepared = new Map<number, Seen>()

  recorded(node: NodeId, record: unknown, { event }: Moment): void {
    const { kind, certificate } = record as Extract<PbftRecord, { kind: 'prepared' | 'committed' }>
    if (kind === 'committed') {
      const { view, sequence, digest } = certificate
      const known = this.committed.get(sequence)
      if (known === undefined || view < known.view) {
        this.committed.set(sequence, { view, digest, node, event })
        this.compare(sequence)
      }
    } else if (kind === 'prepared') {
      const { view, sequence, digest } = certificate.prePrepare
      // No view is earlier than the first.
      if (view === 0) return
      const known = this.prepared.get(sequence)
      if (known === undefined || view > known.view) {
        this.prepared.set(sequence, { view, digest, node, event })
        this.compare(sequence)
      }
    }
  }

  private compare(sequence: number): void {
    const committed = this.committed.get(sequence)
    const prepared = this.prepared.get(sequence)
    if (this.violation !== undefined || committed === undefined || prepared === undefined) return
    if (!conflict(committed, prepared)) return
    this.violation = {
      property,
      message: `sequence number ${sequence} is committed in view ${committed.view} by node ${committed.node}, and node ${prepared.node} has prepared another batch for it in view ${prepared.view}`,
      nodes: [committed.node, prepared.node],
      events: [committed.event, prepared.event].sort((left, right) => left - right),
    }
  }
}

/** The same property as an invariant, for the model checker. */
export const commitsSurviveViewChanges: Invariant<Pbft> = {
  property,
  broken(nodes) {
    for (const [committer, { log }] of nodes) {
      for (const [sequence, { committed }] of log) {
        if (committed === undefined) continue
        for (const [preparer, replica] of nodes) {
          const prepared = replica.log.get(sequence)?.prepared?.prePrepare
          if (prepared === undefined || !conflict(committed, prepared)) continue
          return {
            nodes: [...new Set([committer, preparer])],
            message: `sequence number ${sequence} is committed in view ${committed.view}, and another batch is prepared for it in view ${prepared.view}`,
          }
        }
      }
    }
    return undefined
  },
}
