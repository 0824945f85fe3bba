import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { blockText } from '@quorate/properties/chain/block-text'
import type { Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import type { NakamotoRecord } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import type { AuditedBlock, ChainAuditor } from './chain-auditor.ts'

interface FoundBlock {
  readonly id: Identifier
  readonly height: number
  /** Whether its miner has recorded it. */
  recorded: boolean
}

/**
 * Validity: every block of a node's active chain obeys the consensus rules, no valid block is marked
 * invalid unless a client requested it, and a correct miner accepts its own blocks.
 *
 * This checker has the auditor validate each block when a node first records it, so it must run before
 * the other checkers that use the auditor.
 */
export class BlockValidity implements Checker<Nakamoto> {
  readonly property = 'validity'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly auditor: ChainAuditor
  /** The block that each node has found last. */
  private readonly found = new Map<NodeId, FoundBlock>()
  /** How many mined blocks are not recorded yet. It is usually zero, which saves a lookup. */
  private unrecorded = 0
  private readonly hint: string

  constructor(auditor: ChainAuditor, hint = '') {
    this.hint = hint
    this.auditor = auditor
  }

  recorded(node: NodeId, record: unknown, moment: Moment): void {
    const known = record as NakamotoRecord
    switch (known.kind) {
      case 'block': {
        const own = this.unrecorded > 0 ? this.found.get(node) : undefined
        if (own?.recorded === false && own.id === known.block.id) {
          own.recorded = true
          this.unrecorded -= 1
        }
        const audited = this.auditor.audit(known.block)
        if (known.active) this.adopted(node, audited, moment)
        return
      }
      case 'tip':
        return this.adopted(node, this.auditor.get(known.block) as AuditedBlock, moment)
      case 'mark':
        if (known.as !== 'invalid') return
        if (this.found.get(node)?.id === known.block) this.refusedOwn(node, moment)
        this.markedInvalid(node, known.block, moment)
        return
      case 'payment':
        return
    }
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'mined') return
    this.compareOwn(node, moment)
    this.found.set(node, { id: output.block, height: output.height, recorded: false })
    this.unrecorded += 1
  }

  crashed(node: NodeId): void {
    this.found.delete(node)
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    for (const [id, { marks }] of nodes) {
      this.compareOwn(id, moment)
      for (const [block, as] of marks) if (as === 'invalid') this.markedInvalid(id, block, moment)
    }
  }

  /** A node records a valid block in the step in which it mines it. */
  private compareOwn(node: NodeId, moment: Moment): void {
    if (this.found.get(node)?.recorded === false) this.refusedOwn(node, moment)
  }

  private refusedOwn(node: NodeId, moment: Moment): void {
    const { id, height } = this.found.get(node) as FoundBlock
    const fault = this.auditor.get(id)?.fault
    const what = `node ${node} found block ${blockText(id)} of height ${height}, and refuses it itself`
    this.report(node, moment, fault === undefined ? what : `${what}: ${fault}`)
  }

  private adopted(node: NodeId, { id, height, fault }: AuditedBlock, moment: Moment): void {
    if (fault === undefined) return
    this.report(
      node,
      moment,
      `node ${node} adopted block ${blockText(id)} of height ${height}: ${fault}`,
    )
  }

  private markedInvalid(node: NodeId, id: Identifier, moment: Moment): void {
    const audited = this.auditor.get(id)
    if (audited === undefined || audited.fault !== undefined) return
    const what = `node ${node} holds block ${blockText(id)} of height ${audited.height} invalid`
    this.report(node, moment, `${what}, which keeps every rule`)
  }

  private report(node: NodeId, moment: Moment, message: string): void {
    this.violation ??= {
      property: this.property,
      message: message + this.hint,
      nodes: [node],
      events: [moment.event],
    }
  }
}
