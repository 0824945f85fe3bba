import type { Identifier, Outpoint, Transaction, TransactionOutput } from '@quorate/bitcoin-rules'
import { equalBytes } from '@quorate/protocol-api'
import type { BlockEntry, MempoolRejection } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import { sumOf } from '../policy/fees.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { Wallets } from '../wallet/wallets.ts'
import { formatCoins } from './coin-amount.ts'
import type { BlockReference, Payment } from './network-status.ts'
import { partyOf } from './parties.ts'
import { isTakeBackOf } from './take-back-transaction.ts'
import { UndoneCauses } from './undone-causes.ts'

const maxUndoneOfOthers = 1_000
const maxUndoneListed = 100
/** Bitcoin Core's reject reasons that depend on what else is in the mempool. */
const lackOfRoom = [
  'too-long-mempool-chain',
  'TRUC-violation',
  'mempool full',
  'mempool min fee not met',
]

/** Follows anybody's payments through reorgs: it says what became of each, and revives those that can still be mined. */
export class PaymentTracker {
  readonly #node: RegtestNode
  readonly #wallet: Wallet
  readonly #wallets: Wallets
  /** The payments that have left the chain or the mempool, the oldest first. Some may have returned since. */
  readonly #dropped = new Map<Identifier, Transaction>()
  readonly #undoneBlocks = new Map<Identifier, BlockEntry>()
  /** Payments that were valid in a block, but that the mempool will never take. They must not block other versions. */
  readonly #unrelayable = new Set<Transaction>()
  #hasNewTip = true
  #hasReorganised = true

  /** @param wallet the node's own */
  constructor(wallet: Wallet, wallets: Wallets) {
    const { node } = wallet
    const { machine } = node
    this.#node = node
    this.#wallet = wallet
    this.#wallets = wallets
    node.revivesEvicted = true
    for (const id of machine.sideBlocks.keys()) this.#noteUndone(machine.entry(id))
    for (const { transaction } of node.sightings.all) this.noteDropped(transaction)
    machine.mempool.watch(({ kind, transaction }) => {
      if (kind === 'removed') this.noteDropped(transaction)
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
    return transaction?.isCoinbase === false
      ? this.#describe(transaction, this.#causes())
      : undefined
  }

  /** Newest first. */
  own(): Payment[] {
    const causes = this.#causes()
    return [...this.#wallet.arrivals().newestFirst()]
      .filter(({ isCoinbase }) => !isCoinbase)
      .map((transaction) => this.#describe(transaction, causes))
  }

  /** Newest first. */
  undone(): Payment[] {
    const causes = this.#causes()
    return [...this.#dropped.values()]
      .filter((transaction) => causes.of(transaction))
      .slice(-maxUndoneListed)
      .reverse()
      .map((transaction) => this.#describe(transaction, causes))
  }

  /**
   * After a new tip, returns to the mempool the payments that nothing conflicts with any more. After a reorg, it also
   * announces the mempool, because the winning side has never heard of the losing side's payments.
   */
  revive(): void {
    const node = this.#node
    if (!this.#hasNewTip) return
    this.#resubmit()
    this.#prune()
    if (this.#hasReorganised) node.host.step(() => node.machine.offerPool())
    this.#hasNewTip = false
    this.#hasReorganised = false
  }

  /** The coins of payments that wait for room in the mempool, such as those beyond its ancestor limit after a reorg. */
  reserved(): Set<Outpoint> {
    return new Set(this.#waiting().flatMap(({ spends }) => spends))
  }

  /** The txids of the earlier versions of these payments, such as the original of a fee bump. */
  replacedBy(ids: ReadonlySet<Identifier>): Identifier[] {
    // Unlike elsewhere, a version that the mempool refuses also counts as a replacement.
    const causes = new UndoneCauses(this.#node, this.#wallets.all, [...this.#dropped.values()])
    return [...causes.replacements].filter(([, { id }]) => ids.has(id)).map(([id]) => id)
  }

  #resubmit(): void {
    const node = this.#node
    this.#unrelayable.clear()
    node.resubmit(this.#waiting())
    for (const replacement of this.#causes().replacements.values())
      if (node.tryOut([replacement]).some(isLastingRefusal)) this.#unrelayable.add(replacement)
    if (this.#unrelayable.size > 0) node.resubmit(this.#waiting())
  }

  #waiting(): Transaction[] {
    const causes = this.#causes()
    return [...this.#dropped.values()].filter((one) => causes.isWaiting(one))
  }

  #causes(): UndoneCauses {
    const dropped = [...this.#dropped.values()].filter((one) => !this.#unrelayable.has(one))
    return new UndoneCauses(this.#node, this.#wallets.all, dropped)
  }

  /** A payment that waits, or that belongs to a wallet, stays for as long as the node's bounded sightings have it. */
  #prune(): void {
    const node = this.#node
    const causes = this.#causes()
    const { all: wallets } = this.#wallets
    const undoneOfOthers: Identifier[] = []
    for (const [id, payment] of this.#dropped) {
      if (node.transaction(id) || !node.sightings.get(id)) this.#dropped.delete(id)
      else if (causes.of(payment) && !wallets.some((wallet) => wallet.hasSeen(id)))
        undoneOfOthers.push(id)
    }
    for (const id of undoneOfOthers.slice(0, -maxUndoneOfOthers)) this.#dropped.delete(id)
  }

  #noteUndone(entry: BlockEntry): void {
    for (const transaction of this.#node.machine.bodyOf(entry)?.transactions.slice(1) ?? []) {
      // A block that was never active may have payments that nobody has verified.
      if (!this.#node.sightings.get(transaction.id)) continue
      this.#undoneBlocks.set(transaction.id, entry)
      this.noteDropped(transaction)
    }
  }

  noteDropped(transaction: Transaction): void {
    if (transaction.isCoinbase || this.#node.transaction(transaction.id)) return
    this.#dropped.delete(transaction.id)
    this.#dropped.set(transaction.id, transaction)
  }

  /** A transfer to the wallet's own change address has no other payee, so that output stays. */
  #withoutChange(outputs: readonly TransactionOutput[], payer: Uint8Array): TransactionOutput[] {
    const keys = this.#wallets.all.find((wallet) => wallet.keys.ofScript(payer))?.keys
    const elsewhere = outputs.filter(({ lockingScript }) => !equalBytes(lockingScript, payer))
    const paid = elsewhere.filter(({ lockingScript }) => !keys?.ofScript(lockingScript)?.isChange)
    return paid.length > 0 ? paid : elsewhere
  }

  /** The payment is in the chain or the mempool if the attempt has failed, and has left them otherwise. */
  #takenBackBy(transaction: Transaction): Identifier | undefined {
    const node = this.#node
    const counting = node.conflictsOf(transaction).flatMap((id) => node.transaction(id) ?? [])
    return [...counting, ...this.#dropped.values()].find((one) => isTakeBackOf(one, transaction))
      ?.id
  }

  #describe(transaction: Transaction, causes: UndoneCauses): Payment {
    const node = this.#node
    const { id, outputs } = transaction
    const payer = node.spentBy(transaction)[0]?.lockingScript ?? new Uint8Array()
    const toOthers = this.#withoutChange(outputs, payer)
    // Of a payment to many, this node's owner must see only the part that is theirs.
    const toOwner = toOthers.find(({ lockingScript }) => this.#wallet.keys.ofScript(lockingScript))
    const payee = (toOwner ?? toOthers.find(({ value }) => value > 0))?.lockingScript ?? payer
    const isToPayee = (output: TransactionOutput) => equalBytes(output.lockingScript, payee)
    // In a payment to oneself, the second output is the change.
    const paid =
      payee === payer ? outputs.filter(isToPayee).slice(0, 1) : toOthers.filter(isToPayee)
    const block = node.history.get(id)?.block
    const undoneBlock = this.#undoneBlocks.get(id)
    const undone = causes.of(transaction)
    const conflict = causes.directConflictOf(transaction)
    const paidInstead =
      conflict && payee !== payer && !causes.of(conflict)
        ? sumOf(conflict.outputs.filter(isToPayee))
        : 0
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
      takesBack: payee === payer ? this.#takenBackBy(transaction) : undefined,
      ...undone,
      ...(paidInstead > 0 && {
        paidInstead,
        reason: `another payment to the same payee has spent the same coins, and pays ${formatCoins(paidInstead)} instead`,
      }),
      ...(causes.isWaiting(transaction) && { waitsForMempool: true }),
    }
  }
}

/** A later block can supply an input, pass a lock time or make room, but it cannot make a payment standard. */
function isLastingRefusal(result: MempoolRejection | number): boolean {
  return typeof result !== 'number' && result.kind === 'policy' && !lackOfRoom.includes(result.core)
}

export function referenceTo({ id, height }: BlockEntry): BlockReference {
  return { id, height }
}
