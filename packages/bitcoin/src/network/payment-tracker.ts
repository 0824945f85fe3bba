import type {
  Identifier,
  Outpoint,
  Transaction,
  TransactionOutput,
} from '@quorate/core/bitcoin-rules'
import { equalBytes } from '@quorate/core/model'
import type { BlockEntry } from '@quorate/core/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import { sumOf } from '../policy/fees.ts'
import { inheritedConflictsOf, isAbandoned } from '../wallet/conflicts.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { BlockReference, Payment } from './network-status.ts'
import { partyOf } from './parties.ts'

const maxDropped = 1_000
const maxUndoneListed = 100

/** Follows anybody's payments through reorgs: it says what became of each, and revives those that can still be mined. */
export class PaymentTracker {
  readonly #node: RegtestNode
  readonly #wallet: Wallet
  /** The payments that have left the chain or the mempool, the oldest first. Some may have returned since. */
  readonly #dropped = new Map<Identifier, Transaction>()
  readonly #undoneBlocks = new Map<Identifier, BlockEntry>()
  #hasNewTip = true
  #hasReorganised = true

  /** @param wallet the node's own */
  constructor(wallet: Wallet) {
    const { node } = wallet
    const { machine } = node
    this.#node = node
    this.#wallet = wallet
    for (const id of machine.sideBlocks.keys()) this.#noteUndone(machine.entry(id))
    for (const { transaction } of node.sightings.all) this.#noteDropped(transaction)
    machine.mempool.watch(({ kind, transaction }) => {
      if (kind === 'removed') this.#noteDropped(transaction)
    })
    node.watch((event) => {
      if (event.kind !== 'tip') return
      this.#hasNewTip = true
      this.#hasReorganised ||= event.disconnected.length > 0
      for (const entry of event.disconnected.toReversed()) this.#noteUndone(entry)
    })
  }

  get(id: Identifier): Payment | undefined {
    const transaction = this.#node.everSeen(id)
    return transaction?.isCoinbase === false ? this.#describe(transaction) : undefined
  }

  /** Newest first. */
  own(): Payment[] {
    return [...this.#wallet.arrivals().newestFirst()]
      .filter(({ isCoinbase }) => !isCoinbase)
      .map((transaction) => this.#describe(transaction))
  }

  /** Newest first. */
  undone(): Payment[] {
    return [...this.#dropped.values()]
      .filter((transaction) => this.#whyUndone(transaction))
      .slice(-maxUndoneListed)
      .reverse()
      .map((transaction) => this.#describe(transaction))
  }

  /**
   * After a new tip, returns to the mempool the payments that nothing conflicts with any more. After a reorg, it also
   * announces the mempool, because the winning side has never heard of the losing side's payments.
   */
  revive(): void {
    const node = this.#node
    if (!this.#hasNewTip) return
    this.#wallet.resubmit()
    node.resubmit(this.#waiting())
    if (this.#hasReorganised) node.host.step(() => node.machine.offerPool())
    this.#hasNewTip = false
    this.#hasReorganised = false
  }

  /** The coins of payments that wait for room in the mempool, such as those beyond its ancestor limit after a reorg. */
  reserved(): Set<Outpoint> {
    return new Set(this.#waiting().flatMap(({ spends }) => spends))
  }

  #waiting(): Transaction[] {
    return [...this.#dropped.values()].filter(
      (one) => !this.#node.transaction(one.id) && !this.#whyUndone(one),
    )
  }

  #noteUndone(entry: BlockEntry): void {
    for (const transaction of this.#node.machine.bodyOf(entry)?.transactions.slice(1) ?? []) {
      // A block that was never active may have payments that nobody has verified.
      if (!this.#node.sightings.get(transaction.id)) continue
      this.#undoneBlocks.set(transaction.id, entry)
      this.#noteDropped(transaction)
    }
  }

  #noteDropped(transaction: Transaction): void {
    if (transaction.isCoinbase || this.#node.transaction(transaction.id)) return
    this.#dropped.delete(transaction.id)
    this.#dropped.set(transaction.id, transaction)
    const [oldest] = this.#dropped.keys()
    if (this.#dropped.size > maxDropped) this.#dropped.delete(oldest as Identifier)
  }

  #describe(transaction: Transaction): Payment {
    const node = this.#node
    const { id, outputs } = transaction
    const payer = node.spentBy(transaction)[0]?.lockingScript ?? new Uint8Array()
    const toOthers = outputs.filter(({ lockingScript }) => !equalBytes(lockingScript, payer))
    // Of a payment to many, this node's owner must see only the part that is theirs.
    const toOwner = toOthers.find(({ lockingScript }) => this.#wallet.keys.ofScript(lockingScript))
    const payee = (toOwner ?? toOthers.find(({ value }) => value > 0))?.lockingScript ?? payer
    const isToPayee = (output: TransactionOutput) => equalBytes(output.lockingScript, payee)
    // In a payment to oneself, the second output is the change.
    const paid =
      payee === payer ? outputs.filter(isToPayee).slice(0, 1) : toOthers.filter(isToPayee)
    const block = node.history.get(id)?.block
    const undoneBlock = this.#undoneBlocks.get(id)
    const undone = this.#whyUndone(transaction)
    const [conflict = ''] = node.conflictsOf(transaction)
    const isPaidAgain =
      undone && payee !== payer && node.transaction(conflict)?.outputs.some(isToPayee)
    return {
      id,
      from: partyOf(node, payer),
      to: partyOf(node, payee),
      amount: sumOf(paid),
      amountToOthers: sumOf(toOthers.filter((output) => !isToPayee(output))),
      state: block ? 'confirmed' : undone ? 'undone' : 'pending',
      confirmations: node.confirmations(id) ?? 0,
      block: block && referenceTo(block),
      undoneBlock: undoneBlock && undoneBlock !== block ? referenceTo(undoneBlock) : undefined,
      ...undone,
      ...(isPaidAgain && { reason: 'another payment to the same payee has spent the same coins' }),
    }
  }

  #whyUndone(transaction: Transaction): Pick<Payment, 'reason' | 'conflict'> | undefined {
    const node = this.#node
    if (node.transaction(transaction.id)) return undefined
    const [direct] = node.conflictsOf(transaction)
    if (direct) return { reason: 'another payment has spent the same coins', conflict: direct }
    const [conflict] = inheritedConflictsOf(node, transaction)
    if (conflict) return { reason: 'its coins came from a payment that was undone', conflict }
    if (!isAbandoned(this.#wallet, transaction)) return undefined
    return { reason: 'its coins came from the reward of a block that was undone' }
  }
}

export function referenceTo({ id, height }: BlockEntry): BlockReference {
  return { id, height }
}
