import type { Identifier } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import { parentsFirst } from '../policy/mempool-graph.ts'
import { blockInventory } from './chain-server.ts'
import type { TransactionInventory } from './transaction-inventory.ts'
import { maxItems, nonceBytes, type WireMessage } from './wire-message.ts'

/** Transactions are announced after this time even if the peer does not answer the ping. */
const pongTimeoutMs = 10_000

/**
 * Announces new blocks and transactions to one peer. The blocks of one event loop turn share an
 * announcement.
 *
 * A test may mine 101 blocks and spend a coin immediately, and a peer that still lacks the blocks would
 * drop that transaction. Transactions therefore wait until the peer answers a ping without requesting
 * blocks.
 */
export class Announcer {
  /** The peer wants new blocks announced with `headers` instead of `inv` (BIP130). */
  prefersHeaders = false
  readonly #node: RegtestNode
  readonly #inventory: TransactionInventory
  readonly #send: (message: WireMessage) => void
  readonly #transactions = new Set<Identifier>()
  #hasNewTip = false
  #mayLackBlocks = false
  #soon: NodeJS.Immediate | undefined
  #awaitedPong: NodeJS.Timeout | undefined

  constructor(
    node: RegtestNode,
    inventory: TransactionInventory,
    send: (message: WireMessage) => void,
  ) {
    this.#node = node
    this.#inventory = inventory
    this.#send = send
  }

  announceTip(): void {
    this.#hasNewTip = true
    this.#scheduleFlush()
  }

  announceTransactions(ids: Iterable<Identifier>): void {
    for (const id of ids) this.#transactions.add(id)
    this.#scheduleFlush()
  }

  /** The peer has asked for blocks or headers. */
  markCatchingUp(): void {
    this.#mayLackBlocks = true
  }

  onPong(): void {
    clearTimeout(this.#awaitedPong)
    this.#awaitedPong = undefined
    this.#scheduleFlush()
  }

  stop(): void {
    clearImmediate(this.#soon)
    clearTimeout(this.#awaitedPong)
  }

  #scheduleFlush(): void {
    this.#soon ??= setImmediate(() => {
      this.#soon = undefined
      if (this.#hasNewTip) this.#sendTip()
      if (this.#transactions.size === 0 || this.#awaitedPong !== undefined) return
      if (this.#mayLackBlocks) this.#ping()
      else this.#sendTransactions()
    })
  }

  #sendTip(): void {
    const { tip } = this.#node
    this.#hasNewTip = false
    this.#mayLackBlocks = true
    this.#send(
      this.prefersHeaders ? { kind: 'headers', headers: [tip.header] } : blockInventory([tip]),
    )
  }

  #ping(): void {
    this.#mayLackBlocks = false
    this.#awaitedPong = setTimeout(() => this.onPong(), pongTimeoutMs)
    this.#send({ kind: 'ping', nonce: new Uint8Array(nonceBytes).fill(1) })
  }

  #sendTransactions(): void {
    const { machine } = this.#node
    const waiting = [...this.#transactions].flatMap((id) => machine.pool.get(id) ?? [])
    this.#transactions.clear()
    const items = parentsFirst(machine, waiting).map(({ transaction }) =>
      this.#inventory.announcementOf(transaction),
    )
    for (let start = 0; start < items.length; start += maxItems) {
      this.#send({ kind: 'inv', items: items.slice(start, start + maxItems) })
    }
  }
}
