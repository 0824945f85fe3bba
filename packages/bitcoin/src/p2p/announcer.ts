import type { Identifier } from '@quorate/core/bitcoin-rules'
import { parentsFirst } from '../node/mempool-graph.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { blockInventory } from './chain-server.ts'
import { itemType, maxItems, nonceBytes, type WireMessage } from './wire-message.ts'

/** A peer that answers no ping hears of transactions after this time. */
const pongTimeoutMs = 10_000

/**
 * Tells one peer of new blocks and transactions. All blocks of one turn are one announcement.
 *
 * A test mines 101 blocks and spends a coin in the same moment. A peer that still lacks the blocks would
 * drop that payment. So transactions wait until the peer has answered a ping without asking for blocks.
 */
export class Announcer {
  /** The peer wants a new block told by its header, not by its name (BIP130). */
  prefersHeaders = false
  readonly #node: RegtestNode
  readonly #send: (message: WireMessage) => void
  readonly #transactions = new Set<Identifier>()
  #hasNewTip = false
  #mayLackBlocks = false
  #soon: NodeJS.Immediate | undefined
  #awaitedPong: NodeJS.Timeout | undefined

  constructor(node: RegtestNode, send: (message: WireMessage) => void) {
    this.#node = node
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
  noteCatchingUp(): void {
    this.#mayLackBlocks = true
  }

  notePong(): void {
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
    this.#awaitedPong = setTimeout(() => this.notePong(), pongTimeoutMs)
    this.#send({ kind: 'ping', nonce: new Uint8Array(nonceBytes).fill(1) })
  }

  #sendTransactions(): void {
    const { machine } = this.#node
    const waiting = [...this.#transactions].flatMap((id) => machine.pool.get(id) ?? [])
    this.#transactions.clear()
    const items = parentsFirst(machine, waiting).map(({ transaction: { id } }) => ({
      type: itemType.transaction,
      id,
    }))
    for (let start = 0; start < items.length; start += maxItems) {
      this.#send({ kind: 'inv', items: items.slice(start, start + maxItems) })
    }
  }
}
