import type { Identifier, Transaction } from '@quorate/core/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { Payment } from './network-status.ts'

type Cause = Pick<Payment, 'reason' | 'conflict'>

/**
 * Says why payments are undone, at one moment. A payment depends on all its ancestors, and a reorg can drop a chain of
 * thousands, so each answer is computed once and without recursion.
 */
export class UndoneCauses {
  readonly #node: RegtestNode
  readonly #wallets: readonly Wallet[]
  readonly #known = new Map<Identifier, Cause | undefined>()

  constructor(node: RegtestNode, wallets: readonly Wallet[]) {
    this.#node = node
    this.#wallets = wallets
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

  #droppedParentsOf({ inputs }: Transaction): Transaction[] {
    const node = this.#node
    return inputs.flatMap(({ previousId }) =>
      node.transaction(previousId) ? [] : (node.everSeen(previousId) ?? []),
    )
  }

  #causeOf(transaction: Transaction, parents: readonly Transaction[]): Cause | undefined {
    if (transaction.isCoinbase)
      return { reason: 'its coins came from the reward of a block that was undone' }
    const [direct] = this.#node.conflictsOf(transaction)
    if (direct) return { reason: 'another payment has spent the same coins', conflict: direct }
    const inherited = parents.flatMap(({ id }) => this.#known.get(id) ?? [])
    const conflict = inherited.find((cause) => cause.conflict)?.conflict
    if (conflict) return { reason: 'its coins came from a payment that was undone', conflict }
    if (!this.#wallets.some((wallet) => hasAbandonedAsPayer(wallet, transaction)))
      return inherited[0]
    return {
      reason:
        'a wallet has abandoned it or a payment that it depends on, although another node may still mine it',
    }
  }
}

/** A payee's wallet cannot cancel somebody else's payment. */
function hasAbandonedAsPayer({ node, notes, keys }: Wallet, payment: Transaction): boolean {
  return (
    notes.abandoned.has(payment.id) &&
    node.spentBy(payment).some(({ lockingScript }) => keys.ofScript(lockingScript))
  )
}
