import type { Identifier, Outpoint, Transaction } from '@quorate/bitcoin-rules'
import { forkPoint } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { Payment } from './network-status.ts'

type Cause = Pick<Payment, 'reason' | 'conflict' | 'undoneAtHeight'>

const abandoned: Cause = {
  reason:
    'a wallet has abandoned it or a payment that it depends on, although another node may still mine it',
}

/**
 * Says why payments are undone, at one moment. A payment depends on all its ancestors, and a reorg can drop a chain of
 * thousands, so each answer is computed once and without recursion.
 */
export class UndoneCauses {
  readonly #node: RegtestNode
  readonly #wallets: readonly Wallet[]
  readonly #known = new Map<Identifier, Cause | undefined>()
  /** The hashes of the stale blocks, by the txids of their coinbases. */
  #staleRewards: Map<Identifier | undefined, Identifier> | undefined
  /** The dropped payments that have replaced others, by the txids of those others. */
  readonly replacements = new Map<Identifier, Transaction>()

  /** @param dropped the payments that have left the chain or the mempool, in that order */
  constructor(node: RegtestNode, wallets: readonly Wallet[], dropped: readonly Transaction[]) {
    this.#node = node
    this.#wallets = wallets
    this.#findReplacements(dropped)
  }

  /** Whether a payment is in neither the chain nor the mempool, although it can still be mined. */
  isWaiting(payment: Transaction): boolean {
    return !this.#node.transaction(payment.id) && !this.of(payment)
  }

  of(payment: Transaction): Cause | undefined {
    if (this.#node.transaction(payment.id)) return undefined
    const stack = [payment]
    for (let next = stack.pop(); next; next = stack.pop()) {
      if (this.#known.has(next.id)) continue
      const parents = this.#droppedParentsOf(next)
      const unknown = parents.filter(({ id }) => !this.#known.has(id))
      if (unknown.length === 0) this.#known.set(next.id, this.#causeOf(next, parents))
      else for (const transaction of [next, ...unknown]) stack.push(transaction)
    }
    return this.#known.get(payment.id)
  }

  /** The payment that has taken this payment's coins. */
  directConflictOf(payment: Transaction): Transaction | undefined {
    const [id] = this.#node.conflictsOf(payment)
    return id ? this.#node.transaction(id) : this.replacements.get(payment.id)
  }

  /**
   * Of two dropped payments that conflict, the one that counted last keeps the coins, since later payments build on it.
   * That holds even if it is abandoned, or else abandoning a fee bump would send the original.
   */
  #findReplacements(dropped: readonly Transaction[]): void {
    const valid = dropped.filter((one) => this.isWaiting(one) || this.of(one) === abandoned)
    const spenders = new Map<Outpoint, Transaction>()
    for (const payment of valid.reverse()) {
      const later = payment.spends.map((outpoint) => spenders.get(outpoint)).find(Boolean)
      if (later) this.replacements.set(payment.id, later)
      else for (const outpoint of payment.spends) spenders.set(outpoint, payment)
    }
    // The answers so far did not consider these replacements.
    if (this.replacements.size > 0) this.#known.clear()
  }

  #droppedParentsOf({ inputs }: Transaction): Transaction[] {
    const node = this.#node
    return inputs.flatMap(({ previousId }) =>
      node.transaction(previousId) ? [] : (node.everSeen(previousId) ?? []),
    )
  }

  #causeOf(transaction: Transaction, parents: readonly Transaction[]): Cause | undefined {
    if (transaction.isCoinbase)
      return {
        reason: 'its coins came from the reward of a block that was undone',
        undoneAtHeight: this.#replacementHeightOf(transaction),
      }
    const inherited = parents.flatMap(({ id }) => this.#known.get(id) ?? [])
    const direct = this.directConflictOf(transaction)?.id
    const conflict = direct ?? inherited.find((cause) => cause.conflict)?.conflict
    if (conflict)
      return {
        reason: direct
          ? 'another payment has spent the same coins'
          : 'its coins came from a payment that was undone',
        conflict,
        undoneAtHeight: this.#node.history.get(conflict)?.block.height,
      }
    const isAbandoned = this.#wallets.some((wallet) => hasAbandonedAsPayer(wallet, transaction))
    return isAbandoned ? abandoned : inherited[0]
  }

  /** The height at which the active chain leaves the branch that has this coinbase. */
  #replacementHeightOf(coinbase: Transaction): number | undefined {
    const { machine, tip } = this.#node
    this.#staleRewards ??= new Map(
      Array.from(machine.sideBlocks.keys(), (id) => [machine.blockOf(id)?.transactions[0]?.id, id]),
    )
    const block = this.#staleRewards.get(coinbase.id)
    return block === undefined ? undefined : forkPoint(machine.entry(block), tip).height + 1
  }
}

/** A payee's wallet cannot cancel somebody else's payment. */
function hasAbandonedAsPayer({ node, notes, keys }: Wallet, payment: Transaction): boolean {
  return (
    notes.abandoned.has(payment.id) &&
    node.spentBy(payment).some(({ lockingScript }) => keys.ofScript(lockingScript))
  )
}
