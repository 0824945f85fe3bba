import { blockText } from '@quorate/properties/chain/block-text'
import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { NakamotoRecord } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import type { AuditedBlock, ChainAuditor } from './chain-auditor.ts'

/** The data that one node has stored, according to its records. */
interface Holding {
  /** The end of its active chain. */
  tip: AuditedBlock
  /** The valid stored block with the most work, and when it arrived. */
  best: AuditedBlock
  bestEvent: number
  /** How many blocks clients have invalidated. If there are any, the best chain may be excluded. */
  orders: number
}

/**
 * The fork-choice rule (Bitcoin, section 5): a node never stays on a chain if it has all blocks of a
 * valid chain with more work. This is checked when the next block arrives, because switching may take a
 * node a whole step.
 */
export class MostWork implements Checker<Nakamoto> {
  readonly property = 'most work'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly auditor: ChainAuditor
  private readonly holdings: Holding[]

  constructor(nodes: number, auditor: ChainAuditor) {
    this.auditor = auditor
    const { genesis } = auditor
    this.holdings = Array.from({ length: nodes }, () => holdingOf(genesis))
  }

  recorded(node: NodeId, record: unknown, moment: Moment): void {
    const holding = this.holdings[node] as Holding
    const known = record as NakamotoRecord
    switch (known.kind) {
      case 'block': {
        this.compare(node, holding, moment)
        const block = this.auditor.audit(known.block)
        if (known.active) holding.tip = block
        if (block.fault === undefined && isBetter(block, holding.best)) {
          holding.best = block
          holding.bestEvent = moment.event
        }
        return
      }
      case 'tip':
        holding.tip = this.auditor.get(known.block) as AuditedBlock
        return
      case 'mark':
        if (known.as === 'invalid by order') holding.orders += 1
        return
      case 'payment':
        return
    }
  }

  restarted(id: NodeId, node: Nakamoto): void {
    const holding = holdingOf(this.auditor.get(node.tip.id) as AuditedBlock)
    holding.orders = [...node.marks.values()].filter((as) => as === 'invalid by order').length
    for (const block of node.blocks) {
      const audited = this.auditor.audit(block)
      if (audited.fault === undefined && isBetter(audited, holding.best)) holding.best = audited
    }
    this.holdings[id] = holding
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    for (const id of nodes.keys()) this.compare(id, this.holdings[id] as Holding, moment)
  }

  private compare(node: NodeId, holding: Holding, moment: Moment): void {
    const { tip, best, bestEvent, orders } = holding
    if (tip === best || orders > 0 || !isBetter(best, tip)) return
    const chosen = `node ${node} stays on block ${blockText(tip.id)} of height ${tip.height}`
    const message = `${chosen}, though it has block ${blockText(best.id)} of height ${best.height} with more work`
    this.violation ??= {
      property: this.property,
      message,
      nodes: [node],
      events: [bestEvent, moment.event],
    }
  }
}

function holdingOf(tip: AuditedBlock): Holding {
  return { tip, best: tip, bestEvent: 0, orders: 0 }
}

function isBetter(one: AuditedBlock, other: AuditedBlock): boolean {
  return one.parent === other || one.chainWork > other.chainWork
}
