import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import { blockText } from '@quorate/properties/chain/block-text'
import {
  type Checker,
  decode,
  type Moment,
  type NodeId,
  type Outcome,
  type RequestId,
  type Violation,
} from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { type NakamotoRecord, Receipt } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { requestKey } from '../wallet.ts'
import type { ChainAuditor } from './chain-auditor.ts'

/** A payment that a client was told is final. */
interface FinalPayment {
  readonly transaction: Transaction
  readonly receipt: Receipt
  readonly node: NodeId
  readonly event: number
}

/**
 * No double spend among final payments: if a client was told that its payment is final, it can rely
 * on that. The payment is in the block that the reply named. No two such payments spend the
 * same coin. At the end each is still in every chain that is long enough.
 */
export class FinalPayments implements Checker<Nakamoto> {
  readonly property = 'no double spend among final payments'
  readonly kind = 'safety'
  violation: Violation | undefined
  examined = examined(0, 'final payment')
  private readonly auditor: ChainAuditor
  private readonly confirmations: number
  /** The transactions that each node made for its clients, by request. */
  private readonly made: Map<string, Transaction>[]
  private readonly final = new Map<Identifier, FinalPayment>()
  /** Which final payment spends a coin. */
  private readonly spenders = new Map<Outpoint, FinalPayment>()

  constructor(nodes: number, confirmations: number, auditor: ChainAuditor) {
    this.auditor = auditor
    this.confirmations = confirmations
    this.made = Array.from({ length: nodes }, () => new Map())
  }

  recorded(node: NodeId, record: unknown): void {
    const known = record as NakamotoRecord
    if (known.kind === 'payment') this.made[node]?.set(known.request, known.transaction)
  }

  replied(node: NodeId, request: RequestId, outcome: Outcome, moment: Moment): void {
    const transaction = this.made[node]?.get(requestKey(request))
    if (outcome.kind !== 'done' || transaction === undefined) return
    const receipt = decode(Receipt, outcome.result)
    const payment = { transaction, receipt, node, event: moment.event }
    const block = this.auditor.get(receipt.block)?.block
    if (block?.transactions.some(({ id }) => id === transaction.id) !== true) {
      this.report([payment], moment, `${describe(payment)}, which does not contain it`)
    }
    for (const outpoint of transaction.spends) {
      const other = this.spenders.get(outpoint)
      if (other !== undefined && other.transaction.id !== transaction.id) {
        this.report(
          [other, payment],
          moment,
          `${describe(other)}, and ${describe(payment)}: both spend ${outpoint}`,
        )
      }
      this.spenders.set(outpoint, payment)
    }
    this.examined = examined(this.examined.count + 1, 'final payment')
    this.final.set(transaction.id, payment)
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    for (const payment of this.final.values()) {
      const { block, height } = payment.receipt
      for (const [id, node] of nodes) {
        const blockAtHeight = node.activeChain[height]
        const settled = height <= node.tip.height - this.confirmations + 1
        if (!settled || blockAtHeight === undefined || blockAtHeight === block) continue
        this.report(
          [payment],
          moment,
          `${describe(payment)}, but node ${id} has ${blockText(blockAtHeight)} there`,
        )
      }
    }
  }

  private report(payments: readonly FinalPayment[], moment: Moment, message: string): void {
    this.violation ??= {
      property: this.property,
      message,
      nodes: payments.map(({ node }) => node),
      events: [...new Set([...payments.map(({ event }) => event), moment.event])],
    }
  }
}

function describe({ transaction, receipt, node }: FinalPayment): string {
  return `node ${node} called payment ${blockText(transaction.id)} final in block ${blockText(receipt.block)} of height ${receipt.height}`
}
