import {
  type Block,
  type BlockHeader,
  checkBlock,
  type Identifier,
  nullIdentifier,
  regtest,
  type Transaction,
} from '@quorate/bitcoin-rules'
import type { NodeId } from '@quorate/protocol-api'
import { bestOf, forkPoint, type NakamotoMessage } from '@quorate/protocols/nakamoto'
import { locatorFor } from '@quorate/protocols/nakamoto/synchronisation'
import type { ConnectedPeer, RegtestNode } from '../node/regtest-node.ts'
import { Announcer } from './announcer.ts'
import { ChainServer } from './chain-server.ts'
import { answerFilterRequest } from './filter-messages.ts'
import type { LocalPeer } from './local-peer.ts'
import { TransactionInventory } from './transaction-inventory.ts'
import type { MessageReceiver, WireConnection } from './wire-connection.ts'
import { type Item, itemType, maxHeaders, type Version, type WireMessage } from './wire-message.ts'

const maxEarlyTransactions = 5_000

/** What a peer is known to have, and what it has delivered. Heights are -1 and times 0 until then. */
interface PeerProgress {
  readonly headerHeight: number
  /** The height of the last block that both active chains have. */
  readonly commonHeight: number
  readonly requestedHeights: readonly number[]
  /** When it last delivered a new block, and a transaction that entered the mempool. */
  readonly lastBlockSeconds: number
  readonly lastTransactionSeconds: number
}

/**
 * Translates between one P2P peer and `Nakamoto`. Messages that may change the chain or the mempool go
 * to `Nakamoto`, and a `ChainServer` answers read-only requests.
 */
export class WirePeer implements MessageReceiver {
  readonly #node: RegtestNode
  readonly #connection: WireConnection
  readonly #version: Version
  readonly #server: ChainServer
  readonly #inventory: TransactionInventory
  readonly #announcer: Announcer
  readonly #local: LocalPeer
  #connected: ConnectedPeer | undefined
  /** Transactions that were rejected while blocks were in flight, to be requested again. */
  readonly #early = new Set<Identifier>()
  /** The blocks that a client has asked for. */
  readonly #fetching = new Set<Identifier>()
  /** The first hash of the last locator that was sent. */
  #askedAfter: Identifier | undefined
  #headersAnswers = 0
  #owesHeaders = false
  #isAskedForHeaders = false
  #hasMoreHeaders = false
  #lastBlockSeconds = 0
  #lastTransactionSeconds = 0

  constructor(node: RegtestNode, connection: WireConnection, version: Version, local: LocalPeer) {
    this.#local = local
    this.#node = node
    this.#connection = connection
    this.#version = version
    this.#server = new ChainServer(node, version)
    this.#inventory = new TransactionInventory(node.machine.mempool, connection.usesWtxids)
    this.#announcer = new Announcer(node, this.#inventory, (message) => connection.send(message))
    this.#join()
  }

  /** Its ID in `Nakamoto`. */
  get nodeId(): NodeId | undefined {
    return this.#connected?.id
  }

  get progress(): PeerProgress {
    const { machine, tip } = this.#node
    const id = this.#connected?.id
    const best = id === undefined ? machine.index.genesis : bestOf(machine, id)
    const requested = [...machine.requests].filter(([, { peer }]) => peer === id)
    return {
      headerHeight: best.height || -1,
      commonHeight: best.height === 0 ? -1 : forkPoint(best, tip).height,
      requestedHeights: requested.flatMap(([block]) => machine.entryOf(block)?.height ?? []),
      lastBlockSeconds: this.#lastBlockSeconds,
      lastTransactionSeconds: this.#lastTransactionSeconds,
    }
  }

  /** Identifies the current wait for headers. Only a non-empty answer ends a wait. Undefined if none are awaited. */
  get awaitedHeaders(): number | undefined {
    return this.#owesHeaders ? this.#headersAnswers : undefined
  }

  /** Whether a request for headers has had no answer, not even an empty one. */
  get isAskedForHeaders(): boolean {
    return this.#isAskedForHeaders
  }

  /** Requests a block, which is then stored even if its branch has less work. */
  fetch(id: Identifier): void {
    this.#fetching.add(id)
    this.#send({ kind: 'getData', blocks: [id], compact: false })
  }

  #join(): void {
    this.#connected = this.#node.join((message) => this.#send(message))
    if (this.#connected === undefined)
      this.#connection.close('this node has no free slot for another peer')
  }

  leave(): void {
    this.#connected?.leave()
    this.#announcer.stop()
  }

  // From the peer to the node.

  receive(message: WireMessage): void {
    switch (message.kind) {
      case 'inv':
        return this.#receiveInventory(message.items)
      case 'headers':
        return this.#receiveHeaders(message.headers)
      case 'block':
        return this.#receiveBlock(message.block)
      case 'tx':
        return this.#receiveTransaction(message.transaction)
      case 'notfound':
        return this.#pass({ kind: 'notFound', blocks: idsOf(message.items, itemType.block) })
      case 'getheaders':
        return this.#answer([this.#server.headers(message)])
      case 'getblocks':
        return this.#answer([this.#server.blockHashes(message)])
      case 'getdata':
        return this.#answer(this.#server.data(message.items))
      case 'getcfilters':
      case 'getcfheaders':
      case 'getcfcheckpt': {
        const answers = this.#local.peerBlockFilters && answerFilterRequest(this.#node, message)
        if (!answers) return this.#connection.close('its request for filters is invalid')
        for (const answer of answers) this.#connection.send(answer)
        return
      }
      case 'mempool':
        // bcoin considers a silent peer stalled, even if its mempool is empty.
        if (this.#node.machine.pool.size === 0) this.#connection.send({ kind: 'inv', items: [] })
        return this.#announcer.announceTransactions(this.#node.machine.pool.keys())
      case 'pong':
        return this.#announcer.onPong()
      case 'sendheaders':
        this.#announcer.prefersHeaders = true
        return
      case 'version':
      case 'verack':
      case 'wtxidrelay':
      case 'ping':
      case 'cfilter':
      case 'cfheaders':
      case 'cfcheckpt':
        return
    }
  }

  #pass(message: NakamotoMessage): void {
    if (this.#connected === undefined) return
    this.#connected.receive(message)
    if (this.#node.machine.isIgnored(this.#connected.id)) this.#punish()
  }

  #punish(): void {
    if (this.#local.disconnectInvalidPeers)
      return this.#connection.close('it violated a consensus rule')
    // `Nakamoto` would ignore the peer for good, or wait for its block, so it joins as a new one.
    this.#connected?.leave()
    this.#join()
  }

  #answer(answers: Iterable<WireMessage>): void {
    for (const answer of answers) {
      if (answer.kind !== 'tx') this.#announcer.markCatchingUp()
      this.#connection.send(answer)
    }
  }

  #receiveInventory(items: readonly Item[]): void {
    const lastBlock = idsOf(items, itemType.block).at(-1)
    const known = lastBlock === undefined ? undefined : this.#node.machine.entryOf(lastBlock)
    // A download of headers that is under way will reach the announced block.
    const isDownloading = this.#hasMoreHeaders && this.#owesHeaders
    if (known !== undefined) this.#pass({ kind: 'headers', headers: [known.header] })
    else if (lastBlock !== undefined && !isDownloading) this.#requestHeaders()
    this.#pass({ kind: 'inventory', transactions: this.#inventory.receive(items) })
  }

  #receiveHeaders(headers: readonly BlockHeader[]): void {
    const isFullPage = headers.length === maxHeaders
    // Two requests can get the same answer. Its second copy would cause another request, and so another duplicate.
    if (isFullPage && headers.at(-1)?.id === this.#askedAfter) return
    this.#hasMoreHeaders = isFullPage
    this.#isAskedForHeaders = false
    if (headers.length > 0) {
      this.#headersAnswers += 1
      this.#owesHeaders = false
    }
    this.#pass({ kind: 'headers', headers })
  }

  #receiveBlock(block: Block): void {
    // Bitcoin Core never remembers such a block as invalid, and still fetches its children.
    if (checkBlock(block, regtest) !== undefined) return this.#punish()
    const { machine, clock } = this.#node
    const isNew = machine.blockOf(block.id) === undefined
    this.#pass({ kind: 'block', block, padding: 0 })
    if (this.#fetching.delete(block.id)) this.#node.submitBlock(block)
    if (isNew && machine.blockOf(block.id) !== undefined) this.#lastBlockSeconds = clock.seconds
    this.#askAgain()
  }

  #receiveTransaction(transaction: Transaction): void {
    const { pool, requests } = this.#node.machine
    const isNew = !pool.has(transaction.id)
    this.#pass({ kind: 'transaction', transaction })
    if (isNew && pool.has(transaction.id)) this.#lastTransactionSeconds = this.#node.clock.seconds
    const isEarly = requests.size > 0 && !pool.has(transaction.id)
    if (isEarly && this.#early.size < maxEarlyTransactions) this.#early.add(transaction.id)
  }

  #askAgain(): void {
    if (this.#early.size === 0 || this.#node.machine.requests.size > 0) return
    this.#pass({ kind: 'inventory', transactions: [...this.#early] })
    this.#early.clear()
  }

  // From the node to the peer.

  #send(message: NakamotoMessage): void {
    switch (message.kind) {
      case 'hello':
        this.#requestHeaders()
        if (this.#node.tip.height > 0) this.#announcer.announceTip()
        if (this.#local.announceMempool) this.#relay(this.#node.machine.pool.keys())
        return
      case 'headers':
        return this.#announcer.announceTip()
      case 'inventory':
        return this.#relay(message.transactions)
      case 'getHeaders':
        return this.#requestHeaders(message.locator)
      case 'getData':
        return this.#askFor(
          message.blocks.map((id) => ({ type: itemType.block | itemType.witness, id })),
        )
      case 'getTransactions':
        return this.#askFor(message.transactions.map((id) => this.#inventory.requestFor(id)))
      // Compact blocks, and responses to requests that never reach `Nakamoto` here.
      case 'block':
      case 'transaction':
      case 'notFound':
      case 'sendCompact':
      case 'compactBlock':
      case 'getBlockTransactions':
      case 'blockTransactions':
        return
    }
  }

  #relay(transactions: Iterable<Identifier>): void {
    if (this.#version.relay) this.#announcer.announceTransactions(transactions)
  }

  #requestHeaders(locator = this.#locator()): void {
    this.#askedAfter = locator[0]
    this.#owesHeaders = true
    this.#isAskedForHeaders = true
    this.#connection.send({ kind: 'getheaders', locator, stop: nullIdentifier })
  }

  /** Starts below the best header, so that a peer with the same chain reveals that by returning a header. */
  #locator(): readonly Identifier[] {
    const { machine } = this.#node
    const best = machine.entry(machine.bestHeader)
    return locatorFor(machine, this.#connected?.id ?? -1, best.parent)
  }

  #askFor(items: readonly Item[]): void {
    this.#connection.send({ kind: 'getdata', items })
  }
}

function idsOf(items: readonly Item[], wanted: number): Identifier[] {
  return items.filter(({ type }) => (type & ~itemType.witness) === wanted).map(({ id }) => id)
}
