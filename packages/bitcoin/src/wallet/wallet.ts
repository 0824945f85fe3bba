import { isMature, type Outpoint, type Transaction } from '@quorate/bitcoin-rules'
import { signed } from '../keys/signing.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { rejectReasonOf } from '../policy/rejection.ts'
import { RpcError } from '../rpc-error.ts'
import { Arrivals } from './arrivals.ts'
import { inheritedConflictsOf, isAbandoned } from './conflicts.ts'
import { fund, type PaymentRequest, type WalletCoin } from './funding.ts'
import type { WalletKeys } from './wallet-keys.ts'
import { WalletNotes } from './wallet-notes.ts'
import { defaultWalletSettings, type WalletSettings } from './wallet-settings.ts'

/**
 * A wallet for tests. It stores only its keys, its notes and the order of its transactions. Its coins are read
 * from the node on each query, so they follow every reorg.
 */
export class Wallet {
  readonly node: RegtestNode
  readonly name: string
  readonly keys: WalletKeys
  readonly notes: WalletNotes
  readonly settings: WalletSettings
  /** Coins that are spent only if a payment names them. */
  readonly locked: Set<Outpoint>
  /** Satoshis per 1,000 virtual bytes; undefined: the node's. */
  feeRate: number | undefined
  /** Coins that count as spent, because a payment that waits for room in the mempool needs them. */
  reserved: () => ReadonlySet<Outpoint> = () => new Set()
  readonly #arrivals: Arrivals
  /** How many of its scripts have been looked up in the chain and the mempool. */
  #scannedScripts = 0

  constructor(
    node: RegtestNode,
    name: string,
    keys: WalletKeys,
    notes = new WalletNotes([], () => {}),
    settings = defaultWalletSettings,
    arrivals = new Arrivals(node, [], () => {}),
  ) {
    this.node = node
    this.name = name
    this.keys = keys
    this.notes = notes
    this.settings = settings
    this.feeRate = settings.feeRate
    this.locked = new Set(notes.locked)
    this.#arrivals = arrivals
  }

  /** Its transactions in the order of their arrival, including those that were replaced or lost. */
  arrivals(): Arrivals {
    this.#scanNewScripts()
    return this.#arrivals
  }

  hasSeen(id: string): boolean {
    return this.#arrivals.has(id)
  }

  /**
   * Notes a transaction that has entered or left the mempool or the chain.
   * @returns whether it is the wallet's
   */
  follow(transaction: Transaction): boolean {
    const { id } = transaction
    if (!this.hasSeen(id) && !this.hasPartIn(transaction)) return false
    this.#arrivals.note(id)
    if (this.notes.abandoned.has(id) && this.node.transaction(id))
      this.notes.record({ kind: 'abandoned', id, isAbandoned: false })
    return true
  }

  /** Offers the mempool the transactions that have left it, unless they were abandoned or replaced. */
  resubmit(): void {
    const isPending = (transaction: Transaction) =>
      !isAbandoned(this, transaction) && inheritedConflictsOf(this.node, transaction).length === 0
    // Of two payments that conflict with each other, the later one has replaced the earlier.
    const spent = new Set<Outpoint>()
    const pending = this.arrivals()
      .dropped()
      .filter(isPending)
      .reverse()
      .filter(({ spends }) => {
        const isReplaced = spends.some((outpoint) => spent.has(outpoint))
        for (const outpoint of spends) spent.add(outpoint)
        return !isReplaced
      })
    this.node.resubmit(pending.reverse())
  }

  /**
   * Its transactions: those of the chain in their order, then those of the mempool.
   * @param scriptHashes of the chain, only the transactions of these scripts
   */
  transactions(scriptHashes = [...this.keys.scripts.keys()]): Transaction[] {
    const { history, machine } = this.node
    const confirmed = [...new Set(scriptHashes.flatMap((hash) => history.ofScript(hash)))]
    confirmed.sort(
      (one, other) => one.block.height - other.block.height || one.position - other.position,
    )
    const waiting = [...machine.pool.values()].filter(({ transaction }) =>
      this.hasPartIn(transaction),
    )
    return [...confirmed, ...waiting].map(({ transaction }) => transaction)
  }

  /** All its coins, the oldest first. */
  coins(): WalletCoin[] {
    const { node, keys } = this
    const known = new Map<string, boolean>()
    const reserved = this.reserved()
    return this.transactions().flatMap((transaction) =>
      node.unspentOf(transaction).flatMap((output) => {
        const script = keys.ofScript(output.coin.lockingScript)
        if (script === undefined || reserved.has(output.outpoint)) return []
        return {
          ...output,
          script,
          confirmations: node.confirmations(output.id) ?? 0,
          // One block later than the rules allow, as Bitcoin Core's wallet has it.
          mature: isMature(output.coin, node.tip.height, node.chain),
          untrusted: output.height === 0 && !this.trusts(transaction, known),
        }
      }),
    )
  }

  /** Finds the payments to addresses that were derived elsewhere, and watches the gap after them. */
  discoverAddresses(): void {
    const { keys, node } = this
    const waiting = new Set(
      [...node.machine.pool.values()].flatMap(({ transaction }) =>
        transaction.outputs.map(({ lockingScript }) => scriptHashOf(lockingScript)),
      ),
    )
    // The loop also reaches the scripts that it adds.
    for (const [scriptHash, { parent, index }] of keys.scripts) {
      const isPaid = waiting.has(scriptHash) || node.history.ofScript(scriptHash).length > 0
      if (isPaid && keys.isAhead(scriptHash))
        keys.record({ kind: 'used', publicText: parent.publicText, index })
    }
    this.#scanNewScripts()
  }

  hasPartIn(transaction: Transaction): boolean {
    const touched = [...transaction.outputs, ...this.node.spentBy(transaction)]
    return touched.some(({ lockingScript }) => this.keys.ofScript(lockingScript))
  }

  /** Whether every input of a transaction is the wallet's own. */
  hasPaid(transaction: Transaction): boolean {
    const own = this.node
      .spentBy(transaction)
      .filter(({ lockingScript }) => this.keys.ofScript(lockingScript))
    return own.length === transaction.inputs.length
  }

  /**
   * Whether no stranger can double-spend a transaction: it is confirmed, or the wallet has paid it and
   * all its unconfirmed ancestors.
   * @param known earlier results, by txid
   */
  trusts(transaction: Transaction, known = new Map<string, boolean>()): boolean {
    const { id, inputs } = transaction
    const { history, machine } = this.node
    if (!machine.pool.has(id)) return history.get(id) !== undefined
    const isTrusted =
      known.get(id) ??
      (this.hasPaid(transaction) &&
        inputs.every(({ previousId }) => {
          const parent = machine.pool.get(previousId)
          return parent === undefined || this.trusts(parent.transaction, known)
        }))
    known.set(id, isTrusted)
    return isTrusted
  }

  /** Signs the inputs whose keys are the wallet's own. */
  sign(transaction: Transaction): Transaction {
    const spent = transaction.spends.map((outpoint) => this.node.output(outpoint))
    return signed(transaction, spent, (script) => this.keys.ofScript(script))
  }

  /**
   * Makes a payment, signs it and hands it to the node.
   * @throws RpcError
   */
  pay(request: PaymentRequest): Transaction {
    if (this.keys.kind === 'watch-only')
      throw new RpcError('walletError', 'Error: Private keys are disabled for this wallet')
    const transaction = this.sign(fund(this, request).transaction)
    const refused = this.node.submit(transaction)
    if (refused === undefined) return transaction
    const reason = rejectReasonOf(refused)
    // Bitcoin Core notices this while it makes the payment, and gives the code of every failure there.
    // oxlint-disable-next-line error-text/no-matching -- Bitcoin Core's reject reasons are a contract
    if (reason.includes('script-verify-flag-failed'))
      throw new RpcError('insufficientFunds', 'Signing transaction failed')
    throw new RpcError('walletError', reason)
  }

  /** A script that was imported or derived may have a history already. */
  #scanNewScripts(): void {
    const { scripts } = this.keys
    if (scripts.size === this.#scannedScripts) return
    const added = [...scripts.keys()].slice(this.#scannedScripts)
    this.#scannedScripts = scripts.size
    for (const { id } of this.transactions(added)) this.#arrivals.note(id)
  }
}
