import type { Transaction } from '@quorate/bitcoin-rules'
import type { BlockEntry, BlockOrder } from '@quorate/protocols/nakamoto'
import { NotReversible } from '../control-errors.ts'
import { branchesOf, statusOf } from '../node/branches.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { TakeBackStatus } from './network-status.ts'
import { referenceTo } from './payment-tracker.ts'
import { takeBackTransaction } from './take-back-transaction.ts'

/**
 * The attack of Nakamoto's section 11: the payer mines a branch that has a conflicting payment, from the block before
 * the payment. The node's choice of chain stays honest. It therefore announces the branch only once that has the most
 * work, and until then the branch is secret.
 */
export class TakeBack {
  readonly #node: RegtestNode
  readonly #payment: Transaction
  readonly #conflict: Transaction
  readonly #firstTransactions: readonly Transaction[]
  readonly #fork: BlockEntry
  #end: BlockEntry
  #hasSucceeded = false

  /** @throws NotReversible */
  constructor(wallet: Wallet, id: string) {
    const { node } = wallet
    const payment = node.transaction(id)
    if (payment === undefined)
      throw new NotReversible('this payment is neither in the chain nor in the mempool')
    if (!wallet.hasPaid(payment))
      throw new NotReversible('only the payer has the key that can take this payment back')
    this.#node = node
    this.#payment = payment
    this.#conflict = takeBackTransaction(payment, wallet)
    this.#fork = node.history.get(id)?.block.parent ?? node.tip
    this.#firstTransactions = [...ancestorsAfter(node, this.#fork, payment), this.#conflict]
    this.#end = this.#fork
  }

  /** What to mine. Once the branch is the active chain, the node mines as usual. */
  get order(): BlockOrder {
    if (this.#isAhead || this.#hasSucceeded) return {}
    const isFirst = this.#end === this.#fork
    return { parent: this.#end, transactions: isFirst ? this.#firstTransactions : [] }
  }

  /** Whether another branch has won after the attack succeeded, or has the conflicting payment itself. */
  get isOver(): boolean {
    const hasConflict = this.#node.history.get(this.#conflict.id) !== undefined
    return !this.#isAhead && (this.#hasSucceeded || hasConflict)
  }

  get status(): TakeBackStatus {
    const forkHeight = this.#fork.height
    const other = this.#otherEnd
    return {
      payment: this.#payment.id,
      conflict: this.#conflict.id,
      state: !this.#isAhead ? 'behind' : this.#hasSucceeded ? 'succeeded' : 'ahead',
      forkHeight,
      branchTip: referenceTo(this.#end),
      ownBlocks: this.#end.height - forkHeight,
      otherBlocks: Math.max(0, other.height - forkHeight),
      isTied: other.chainWork === this.#end.chainWork,
    }
  }

  /** This node has mined a block. */
  extend(mined: BlockEntry): void {
    if (!this.#hasSucceeded && mined.parent === this.#end) this.#end = mined
  }

  /**
   * Follows the race.
   * @param peerTips the tips that the peers have reported
   */
  update(peerTips: readonly string[]): void {
    const { tip, machine } = this.#node
    if (!this.#isAhead || this.#hasSucceeded) return
    this.#end = tip
    const first = tip.ancestor(this.#fork.height + 1)
    this.#hasSucceeded = peerTips.some((id) => machine.entryOf(id)?.descendsFrom(first))
  }

  /** The best block that the node knows outside its own branch. The others can draw level without causing a reorg. */
  get #otherEnd(): BlockEntry {
    const node = this.#node
    if (!this.#isAhead) return node.tip
    return branchesOf(node)
      .filter(
        ({ end, fork }) => fork.height <= this.#fork.height && statusOf(node, end) !== 'invalid',
      )
      .reduce((best, { end }) => (end.chainWork > best.chainWork ? end : best), this.#fork)
  }

  get #isAhead(): boolean {
    const end = this.#end
    return end !== this.#fork && this.#node.tip.descendsFrom(end.ancestor(this.#fork.height + 1))
  }
}

/** The transactions that a payment depends on and that the chain up to `fork` lacks, parents first. */
function ancestorsAfter(
  node: RegtestNode,
  fork: BlockEntry,
  payment: Transaction,
): Set<Transaction> {
  const ancestors = new Set<Transaction>()
  const visit = ({ inputs }: Transaction) => {
    for (const { previousId } of inputs) {
      const parent = node.transaction(previousId) as Transaction
      const height = node.history.get(previousId)?.block.height ?? Infinity
      if (height <= fork.height || ancestors.has(parent)) continue
      visit(parent)
      ancestors.add(parent)
    }
  }
  visit(payment)
  return ancestors
}
