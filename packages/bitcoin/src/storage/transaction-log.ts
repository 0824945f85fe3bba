import { appendFileSync, closeSync, fsyncSync, openSync } from 'node:fs'
import { renameWithRetrySync } from '@quorate/cluster/runtime/rename'
import { decodeTransaction, encodeTransaction, type Transaction } from '@quorate/core/bitcoin-rules'
import { fromHex, toHex } from '@quorate/core/model'
import { readJsonLines } from '../json-lines.ts'
import type { NodeEvent, RegtestNode } from '../node/regtest-node.ts'
import type { Sighting } from '../node/sightings.ts'

/** A transaction entered the mempool or left the chain, or it left the mempool without being mined. */
type Line =
  | {
      readonly hex: string
      readonly timeSeconds: number
      readonly height: number
      readonly inMempool: boolean
    }
  | { readonly removed: string }

/** The file is rewritten when it has grown by this much, and by as much as it had after the last rewrite. */
const minGrowthBytes = 64 << 20

/** Keeps the transactions that are not in the chain log: the mempool, and those that were replaced or lost. */
export class TransactionLog {
  readonly #path: string
  readonly #node: RegtestNode
  readonly #earlierMempool = new Map<string, Transaction>()
  #persistsMempool = true
  #rewrittenBytes = 0
  #appendedBytes = 0

  /**
   * Gives the node, which has not started yet, the sightings of its earlier runs.
   * @throws RangeError if the file is damaged
   */
  constructor(path: string, node: RegtestNode) {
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
    node.watch((event) => this.#follow(event))
    node.machine.mempool.watch(({ kind, transaction }) => {
      if (kind === 'removed') this.#append({ removed: transaction.id })
    })
  }

  /** Makes the changes so far survive a power loss. They survive `kill -9` without this. */
  flush(): void {
    const file = openSync(this.#path, 'a')
    try {
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
  }

  #replay(line: Line): void {
    if ('removed' in line) return void this.#earlierMempool.delete(line.removed)
    const { hex, timeSeconds, height, inMempool } = line
    const transaction = decodeTransaction(fromHex(hex))
    this.#node.sightings.note({ transaction, timeSeconds, height })
    if (inMempool) this.#earlierMempool.set(transaction.id, transaction)
    else this.#earlierMempool.delete(transaction.id)
  }

  #follow(event: NodeEvent): void {
    const { machine, sightings } = this.#node
    const hasGrown = this.#appendedBytes > Math.max(minGrowthBytes, this.#rewrittenBytes)
    if (event.kind === 'reverted' || hasGrown) return this.#rewrite()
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
    const text = `${JSON.stringify(line)}\n`
    appendFileSync(this.#path, text)
    this.#appendedBytes += text.length
  }

  #rewrite(): void {
    const { sightings, machine } = this.#node
    // A large mempool holds more than the sightings do.
    const others = [...machine.mempool.pool.values()].filter(
      ({ transaction }) => !sightings.get(transaction.id),
    )
    const draft = `${this.#path}.new`
    const file = openSync(draft, 'w')
    this.#rewrittenBytes = 0
    this.#appendedBytes = 0
    try {
      for (const sighting of [...others, ...sightings.all]) {
        const text = `${JSON.stringify(this.#lineOf(sighting))}\n`
        appendFileSync(file, text)
        this.#rewrittenBytes += text.length
      }
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
    renameWithRetrySync(draft, this.#path)
  }

  #lineOf({ transaction, timeSeconds, height }: Sighting): Line {
    const pooled = this.#node.machine.pool.get(transaction.id)
    const hex = toHex(encodeTransaction(pooled?.transaction ?? transaction))
    return { hex, timeSeconds, height, inMempool: this.#persistsMempool && pooled !== undefined }
  }
}
