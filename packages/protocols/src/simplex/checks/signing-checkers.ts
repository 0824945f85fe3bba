import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Moment,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'
import type { Certificate, ReplicaRecord, Statement } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'
import { evidenceOf, keptViews } from './view-rules.ts'

/**
 * A correct node's signature counts in a certificate only once its statement is on that node's disk. A
 * forgotten statement violates safety only occasionally, so this check finds the bug sooner.
 */
export class VoteDurability implements Checker<Replica> {
  readonly property = 'vote durability'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly byzantine: ReadonlySet<NodeId>
  private readonly statementIn: Readonly<Record<Certificate['kind'], Statement['kind']>>
  /** By view and node, the kinds of statement on disk. */
  private readonly onDisk = new Map<number, Statement['kind'][][]>()
  private highestView = 0

  constructor({ byzantine }: CheckerContext, finalisedBy: Statement['kind']) {
    this.byzantine = byzantine
    this.statementIn = { notarisation: 'vote', nullification: 'nullify', finalisation: finalisedBy }
  }

  written(node: NodeId, given: unknown): void {
    const record = given as ReplicaRecord
    if (record.kind !== 'signed') return
    this.highestView = Math.max(this.highestView, record.statement.view)
    const byNode = evidenceOf(this.onDisk, record.statement.view)
    byNode[node] ??= []
    byNode[node].push(record.statement.kind)
  }

  recorded(holder: NodeId, given: unknown, { event }: Moment): void {
    const record = given as ReplicaRecord
    if (record.kind !== 'certificate') return
    const { kind, view, signatures } = record.certificate
    if (view <= this.highestView - keptViews) return
    const byNode = this.onDisk.get(view)
    const signed = this.statementIn[kind]
    for (const { node } of signatures) {
      if (this.byzantine.has(node) || byNode?.[node]?.includes(signed)) continue
      this.violation ??= {
        property: this.property,
        message: `node ${holder} counts the ${signed} of node ${node} in view ${view}, which is not on that node’s disk`,
        nodes: [...new Set([holder, node])],
        events: [event],
      }
    }
  }
}

/**
 * A node that sees a notarisation helps to finalise the block, unless it has already voted otherwise. This is
 * why a correct leader's block is finalised in its own view on a timely network. Clients hardly notice if it
 * is not, because a later block commits it.
 */
export class NotarisedBlocksAreSupported implements Checker<Replica> {
  readonly property = 'notarised blocks are supported'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly finalisedBy: Statement['kind']
  /** The notarisations that were recorded in the current step. */
  private added: Certificate[] = []

  constructor(finalisedBy: Statement['kind']) {
    this.finalisedBy = finalisedBy
  }

  recorded(_node: NodeId, given: unknown): void {
    const record = given as ReplicaRecord
    if (record.kind === 'certificate' && record.certificate.kind === 'notarisation') {
      this.added.push(record.certificate)
    }
  }

  stepped(id: NodeId, { signed, finalisation }: Replica, { event }: Moment): void {
    if (this.added.length === 0) return
    for (const { view, block } of this.added) {
      // A vote may be older than the notarisation, and for another block. A `finalize` may not.
      const isAnswer = (own: Statement) =>
        own.kind === 'nullify' ||
        (own.kind === this.finalisedBy && (own.kind === 'vote' || equalBytes(own.block, block)))
      if (view <= finalisation.view || signed.get(view)?.some(isAnswer)) continue
      this.violation ??= {
        property: this.property,
        message: `node ${id} has sent neither nullify nor ${this.finalisedBy} for the notarised block of view ${view}`,
        nodes: [id],
        events: [event],
      }
    }
    this.added = []
  }

  crashed(): void {
    this.added = []
  }
}
