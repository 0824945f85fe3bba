import { decodeTransaction, encodeTransaction, type Transaction } from '@quorate/bitcoin-rules'
import { fromHex, toHex } from '@quorate/protocol-api'
import { readJsonLines } from '../json-lines.ts'
import type { LogWriter } from '../log-writer.ts'
import type { NodeEvent, RegtestNode } from '../node/regtest-node.ts'
import type { Sighting } from '../node/sightings.ts'
import { replaceFile } from './replace-file.ts'

/** A transaction was submitted, entered the mempool or left the chain, or it left the mempool without being mined. */
type Line =
  | {
      readonly hex: string
      readonly timeSeconds: number
      readonly height: number
      readonly inMempool: boolean
      /** The idempotency key of the form that has made this payment. */
      readonly formKey?: string | undefined
    }
  | { readonly removed: string }

/** The file is rewritten when it has grown by this much, and by as much as it had after the last rewrite. */
const minGrowthBytes = 64 << 20

/** Keeps the transactions that are not in the chain log: the mempool, and those that were replaced or lost. */
export class TransactionLog {
  readonly #path: string
  readonly #node: RegtestNode
  readonly #earlierMempool = new Map<string, Transaction>()
  readonly #writer: LogWriter
  readonly #txidsByFormKey = new Map<string, string>()
  /** The wtxids of the transactions that are stored, and that the mempool has not reported yet. */
  readonly #storedAhead = new Set<string>()
  #isSyncing = false
  #persistsMempool = true
  #rewrittenBytes = 0
  #appendedBytes = 0

  /**
   * Gives the node, which has not started yet, the sightings of its earlier runs.
   * @throws RangeError if the file is damaged
   */
  constructor(path: string, writer: LogWriter, node: RegtestNode) {
    this.#writer = writer
    this.#path = path
    this.#node = node
    readJsonLines(path, (line: Line) => this.#replay(line))
  }

  /**
   * Logs every change from now on.
   * @param persistsMempool whether to restore the mempool of the last run, and to save it for the next
   */
  start(persistsMempool: boolean): void {
    const node = this.#node
    this.#persistsMempool = persistsMempool
    if (persistsMempool) node.resubmit([...this.#earlierMempool.values()])
    this.#earlierMempool.clear()
    this.#rewrite()
    node.storeSubmitted = (transactions) => {
      if (transactions.length === 0) return
      this.#storeAhead(transactions)
      this.#writer.syncNow(this.#path, changeOf(transactions))
    }
    node.watch((event) => this.#follow(event))
    node.machine.mempool.watch(({ kind, transaction }) => {
      if (kind === 'removed') this.#append({ removed: transaction.id })
    })
  }

  /**
   * Makes a payment durable that is not in the mempool yet, in one record with the key of its form.
   * @throws WriteRefused if it is not stored, StorageFailure if that is not known
   */
  async storePayment(payment: Transaction, formKey: string | undefined): Promise<void> {
    this.#storeAhead([payment], formKey)
    this.#isSyncing = true
    await this.#writer.sync(this.#path, changeOf([payment]))
    this.#isSyncing = false
    if (formKey !== undefined) this.#txidsByFormKey.set(formKey, payment.id)
  }

  /** The txid of the payment that a form has made. */
  paymentOf(formKey: string): string | undefined {
    const id = this.#txidsByFormKey.get(formKey)
    return id && this.#node.everSeen(id)?.id
  }

  /** One write stores the transactions that enter the mempool together, so that a refused write stores none. */
  #storeAhead(transactions: readonly Transaction[], formKey?: string): void {
    const { clock, tip } = this.#node
    const lines = transactions.map((transaction) => {
      const line = this.#lineOf({ transaction, timeSeconds: clock.seconds, height: tip.height })
      return JSON.stringify({ ...line, inMempool: this.#persistsMempool, formKey })
    })
    const text = lines.join('\n')
    this.#writer.append(this.#path, text, changeOf(transactions))
    this.#appendedBytes += text.length
    for (const { witnessId } of transactions) this.#storedAhead.add(witnessId)
  }

  #replay(line: Line): void {
    if ('removed' in line) return void this.#earlierMempool.delete(line.removed)
    const { hex, timeSeconds, height, inMempool } = line
    const transaction = decodeTransaction(fromHex(hex))
    this.#node.sightings.note({ transaction, timeSeconds, height })
    if (line.formKey !== undefined) this.#txidsByFormKey.set(line.formKey, transaction.id)
    if (inMempool) this.#earlierMempool.set(transaction.id, transaction)
    else this.#earlierMempool.delete(transaction.id)
  }

  #follow(event: NodeEvent): void {
    const { machine, sightings } = this.#node
    const hasGrown = this.#appendedBytes > Math.max(minGrowthBytes, this.#rewrittenBytes)
    if (event.kind === 'transaction' && this.#storedAhead.delete(event.transaction.witnessId))
      return
    // A rewrite would lose a payment that is being synced, which has no sighting yet.
    if (event.kind === 'reverted' || (hasGrown && !this.#isSyncing)) return this.#rewriteOrFail()
    const transactions =
      event.kind === 'transaction'
        ? [event.transaction]
        : event.disconnected.flatMap((entry) => machine.bodyOf(entry)?.transactions ?? [])
    for (const transaction of transactions) {
      const sighting = sightings.get(transaction.id)
      // The witness may be another than that of the first sighting.
      if (sighting) this.#append(this.#lineOf({ ...sighting, transaction }))
    }
  }

  #append(line: Line): void {
    const text = JSON.stringify(line)
    this.#writer.appendWhenPossible(this.#path, text)
    this.#appendedBytes += text.length
  }

  #rewriteOrFail(): void {
    try {
      // A line that still waited would follow the new contents, and bring back an earlier state.
      this.#writer.flush()
      this.#rewrite()
    } catch (error) {
      this.#writer.fail(error)
    }
  }

  #rewrite(): void {
    const { sightings, machine } = this.#node
    // A large mempool holds more than the sightings do.
    const others = [...machine.mempool.pool.values()].filter(
      ({ transaction }) => !sightings.get(transaction.id),
    )
    const formKeys = new Map(Array.from(this.#txidsByFormKey, ([key, id]) => [id, key]))
    const lines = [...others, ...sightings.all].map((sighting) => {
      const formKey = formKeys.get(sighting.transaction.id)
      return `${JSON.stringify({ ...this.#lineOf(sighting), formKey })}\n`
    })
    replaceFile(this.#path, lines)
    this.#rewrittenBytes = lines.reduce((sum, line) => sum + line.length, 0)
    this.#appendedBytes = 0
  }

  #lineOf({ transaction, timeSeconds, height }: Sighting): Line {
    const pooled = this.#node.machine.pool.get(transaction.id)
    const hex = toHex(encodeTransaction(pooled?.transaction ?? transaction))
    return { hex, timeSeconds, height, inMempool: this.#persistsMempool && pooled !== undefined }
  }
}

function changeOf(transactions: readonly Transaction[]): string {
  return `payment ${transactions.at(-1)?.id}`
}
