import { ElectrumServer } from './electrum/electrum-server.ts'
import { EsploraRoute } from './esplora/esplora-route.ts'
import { explorerRoutes } from './explorer/explorer-routes.ts'
import { allFeatures, type Features } from './features.ts'
import { HttpServer } from './http/http-server.ts'
import { RegtestClientRoute } from './http/regtest-client-route.ts'
import { RestRoute } from './http/rest-route.ts'
import { RpcRoute } from './http/rpc-route.ts'
import { doubleSpend } from './incidents/double-spend.ts'
import { fillBlocks } from './incidents/full-blocks.ts'
import { addressOf } from './keys/address.ts'
import { InProcessLink } from './node/in-process-link.ts'
import type { RegtestNode } from './node/regtest-node.ts'
import { scriptHashOf } from './node/script-hash.ts'
import { type LocalPeer, localPeerOf } from './p2p/local-peer.ts'
import { PeerManager } from './p2p/peer-manager.ts'
import type { RegtestOptions } from './regtest-options.ts'
import { type Parts, partsOf } from './regtest-setup.ts'
import { scriptFrom, transactionFrom } from './rpc/argument-decoding.ts'
import { JsonRpc } from './rpc/json-rpc.ts'
import { jsonText } from './rpc/json-text.ts'
import { methods, methodsWithoutWallets } from './rpc/methods/index.ts'
import { generate } from './rpc/methods/mining.ts'
import { sendTransaction } from './rpc/methods/transactions.ts'
import type { RegtestContext, Rpc } from './rpc/rpc-context.ts'
import { chosenWallet } from './rpc/wallet-selection.ts'
import { Shutdown } from './shutdown.ts'
import { Snapshots } from './snapshots.ts'
import { Faucet } from './wallet/faucet.ts'
import { notifiersOnPort, ZmqPublisher } from './zeromq/zmq-publisher.ts'

export type { RegtestOptions }

/**
 * An in-process Bitcoin test network: a regtest node, a faucet, wallets, and the servers for their
 * clients. Amounts are in satoshis.
 */
export class Regtest {
  /** The underlying node, for lower-level access. */
  readonly node: RegtestNode
  readonly user: string
  readonly password: string
  readonly #parts: Parts
  readonly #features: Features
  readonly #jsonRpc: Rpc
  readonly #faucet: Faucet
  readonly #snapshots: Snapshots
  readonly #peers: PeerManager
  readonly #zmq: ZmqPublisher
  readonly #logPath: string
  readonly #links = new Map<Regtest, InProcessLink>()
  readonly #shutdown: Shutdown
  /** Resolves when the network has stopped, including by the `stop` RPC. It rejects if the disk has failed. */
  readonly ended: Promise<void>
  #http: HttpServer | undefined
  #electrum: ElectrumServer | undefined

  /** @throws the system's error if the port is in use */
  static async start(options: RegtestOptions = {}): Promise<Regtest> {
    const local = localPeerOf({ ...allFeatures, ...options.features }, options.agentComments)
    const regtest = new Regtest(await partsOf(options), local, options)
    try {
      await regtest.#open(options)
    } catch (error) {
      await regtest.stop()
      throw error
    }
    return regtest
  }

  private constructor(parts: Parts, local: LocalPeer, options: RegtestOptions) {
    const { node, wallets, credentials, log } = parts
    this.#parts = parts
    this.#features = { ...allFeatures, ...options.features }
    this.#jsonRpc = new JsonRpc(this.#features.wallets ? methods : methodsWithoutWallets)
    this.node = node
    this.user = credentials.user
    this.password = credentials.password
    this.#faucet = new Faucet(wallets.hidden('faucet'))
    this.#snapshots = new Snapshots(node, log)
    this.#peers = new PeerManager(node, local, options.log)
    this.#zmq = new ZmqPublisher(node)
    this.#logPath = options.logPath ?? ''
    this.#shutdown = new Shutdown(() => this.#close(), parts.directory?.logs)
    this.ended = this.#shutdown.ended
  }

  async #open({
    port = 0,
    electrumPort = 0,
    peerPort = 0,
    zmq = 0,
    connect = [],
    cookieFile,
  }: RegtestOptions): Promise<void> {
    const { node, credentials, directory } = this.#parts
    const { electrum, listen, rest } = this.#features
    if (listen) await this.#peers.listen(peerPort)
    if (electrum) this.#electrum = await ElectrumServer.open(electrumPort, node)
    for (const notifier of typeof zmq === 'number' ? notifiersOnPort(zmq) : zmq)
      await this.#zmq.add(notifier)
    for (const address of connect) this.#peers.add(address)
    if (cookieFile !== false) directory?.writeCookie(credentials.cookie, cookieFile)
    const call = (method: string, parameters: readonly unknown[]) =>
      this.#jsonRpc.run(method, parameters, this.#context('/'))
    // Last, so that all ports are open once JSON-RPC responds.
    this.#http = await HttpServer.open(port, [
      ...explorerRoutes(node, this.#faucet),
      new RpcRoute(this.#jsonRpc, credentials, (path) => this.#context(path)),
      ...(rest ? [new RestRoute(node, call)] : []),
      new EsploraRoute(node, call),
      new RegtestClientRoute(node, this.#faucet),
    ])
  }

  #context(path: string): RegtestContext {
    const { node, wallets } = this.#parts
    return {
      node,
      features: this.#features,
      wallets,
      faucet: this.#faucet,
      snapshots: this.#snapshots,
      peers: this.#peers,
      zmq: this.#zmq,
      running: this.#jsonRpc.running,
      logPath: this.#logPath,
      wallet: () => chosenWallet(wallets, path, this.#features.defaultWallet),
      stop: () => void this.stop(),
    }
  }

  // Addresses.

  get port(): number {
    return (this.#http as HttpServer).port
  }

  /** The TCP port of the Electrum server. */
  get electrumPort(): number {
    return this.#electrum?.port ?? 0
  }

  /** The port of the P2P protocol. */
  get peerPort(): number {
    return this.#peers.port
  }

  /** The P2P address as `HOST:PORT`, for `connect` and `addnode`. */
  get peerAddress(): string {
    return `127.0.0.1:${this.peerPort}`
  }

  /** The URL of JSON-RPC and the block explorer, without credentials. */
  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  /** The JSON-RPC URL with credentials, as many clients expect it. */
  get rpcUrl(): string {
    const login = [this.user, this.password].map(encodeURIComponent).join(':')
    return `http://${login}@127.0.0.1:${this.port}`
  }

  /** The base URL of the Esplora API. */
  get esploraUrl(): string {
    return `${this.url}/api`
  }

  /** The address that ZeroMQ subscribers connect to. If there are several addresses, this is the first. */
  get zmqAddress(): string | undefined {
    return this.#zmq.notifiers[0]?.address
  }

  /** The `APIURL` for npm's `regtest-client`. */
  get regtestClientUrl(): string {
    return `${this.url}/1`
  }

  /** An address of the faucet, for returning coins. */
  get faucetAddress(): string {
    return addressOf(this.#faucet.scriptPubKey, 'regtest') as string
  }

  // The chain.

  get height(): number {
    return this.node.tip.height
  }

  /**
   * Mines blocks that include the mempool's transactions.
   * @param address receives the reward (default: the faucet)
   * @returns the block hashes
   */
  async mine(count = 1, address?: string): Promise<string[]> {
    const payTo = address === undefined ? this.#faucet.scriptPubKey : scriptFrom(address)
    return await this.#settled(await generate(this.node, count, payTo))
  }

  /**
   * Pays an address. If the faucet lacks coins, it first mines blocks. On its first use, it mines 101 blocks.
   * @returns the txid of the unconfirmed payment
   */
  async faucet(address: string, satoshis: number): Promise<string> {
    return await this.#settled(this.#faucet.pay(scriptFrom(address), satoshis))
  }

  /**
   * Broadcasts a signed, hex-encoded transaction.
   * @returns its txid
   * @throws RpcError with Bitcoin Core's reject reason
   */
  async send(transaction: string): Promise<string> {
    return await this.#settled(sendTransaction(this.node, transactionFrom(transaction)))
  }

  /** The balance of an address, including the mempool. */
  balance(address: string): number {
    return this.node
      .unspent(scriptHashOf(scriptFrom(address)))
      .reduce((sum, { coin }) => sum + coin.value, 0)
  }

  /**
   * The number of confirmations that a transaction has. It is 0 if the transaction is in the mempool, and undefined if
   * the transaction is in neither the chain nor the mempool.
   */
  confirmations(transaction: string): number | undefined {
    return this.node.confirmations(transaction)
  }

  /**
   * Calls a JSON-RPC method without HTTP. Amounts are in BTC here, as in Bitcoin Core.
   * @throws RpcError
   */
  async rpc<Result = unknown>(method: string, ...parameters: unknown[]): Promise<Result> {
    const result = await this.#jsonRpc.run(method, parameters, this.#context('/'))
    return await this.#settled(JSON.parse(jsonText(result)) as Result)
  }

  // Test controls.

  /**
   * Sets the clock for block timestamps.
   * @param time the new time, or undefined to go back to the system clock
   */
  setTime(time: Date | number | undefined): void {
    this.node.clock.set(typeof time === 'object' ? Math.floor(time.getTime() / 1_000) : time)
  }

  /**
   * Sets the fee rate that estimates return, and that the faucet and the wallets pay.
   * @param feeRate satoshis per virtual byte
   */
  setFeeRate(feeRate: number): void {
    if (!Number.isFinite(feeRate) || feeRate < 0)
      throw new RangeError(`a fee rate of ${feeRate}: it must be 0 or more`)
    this.node.feeRate = Math.round(feeRate * 1_000)
  }

  /**
   * Captures the chain, mempool, clock and fee rate.
   * @returns the snapshot's number, for `revert`
   */
  snapshot(): number {
    return this.#snapshots.take()
  }

  /** Restores a snapshot. Disconnect any peers first, or they will send the reverted blocks back. */
  async revert(snapshot: number): Promise<void> {
    await this.#snapshots.revert(snapshot)
  }

  /**
   * Replaces the last `depth` blocks with a branch that is one block longer. The transactions of the replaced blocks
   * return to the mempool.
   * @param transactions hex-encoded transactions for the first new block. Transactions that conflict with them are
   * dropped.
   */
  async reorg(depth: number, transactions: readonly string[] = []): Promise<void> {
    const first = transactions.map(transactionFrom)
    this.node.reorganise(depth, this.#faucet.scriptPubKey, first)
    await this.node.settled()
  }

  /**
   * Double-spends a payment that the faucet or a wallet has made. A payment in the mempool is replaced by fee (RBF). A
   * confirmed payment is undone by a reorg.
   * @returns the txid of the conflicting transaction
   */
  async doubleSpend(transaction: string): Promise<string> {
    const wallets = [this.#faucet.wallet, ...this.#parts.wallets.all]
    return await this.#settled(doubleSpend(this.node, wallets, transaction))
  }

  /**
   * Fills the next `count` blocks, so that transactions with a fee rate below `feeRate` stay in the mempool. It mines
   * one block first.
   * @param feeRate satoshis per virtual byte
   */
  async fillBlocks(count: number, feeRate: number): Promise<void> {
    fillBlocks(this.node, this.#faucet, count, feeRate * 1_000)
    await this.node.settled()
  }

  /**
   * Connects two nodes. Both nodes then adopt the better of their two chains, and exchange their mempool transactions.
   * @param other a node in this process, or the `HOST:PORT` of any node. A node in this process syncs before the call
   * returns.
   */
  connect(other: Regtest | string): void {
    if (typeof other === 'string') return void this.#peers.add(other)
    if (other === this || this.#links.has(other)) return
    const link = new InProcessLink(this.node, other.node)
    this.#links.set(other, link)
    other.#links.set(this, link)
  }

  /** Disconnects two nodes until `connect` is called again. */
  cut(other: Regtest | string): void {
    if (typeof other === 'string') {
      this.#peers.remove(other)
      this.#peers.disconnect(({ address }) => address === other)
      return
    }
    this.#links.get(other)?.cut()
    this.#links.delete(other)
    other.#links.delete(this)
  }

  /** Closes all ports and flushes the data directory. */
  async stop(): Promise<void> {
    await this.#shutdown.stop()
  }

  async #close(): Promise<void> {
    for (const other of this.#links.keys()) this.cut(other)
    await this.#http?.close()
    await this.#electrum?.close()
    await this.#peers.close()
    await this.#zmq.close()
    this.node.stop()
    await this.#parts.log?.close()
    this.#parts.directory?.release()
  }

  async #settled<T>(value: T): Promise<T> {
    await this.node.settled()
    return value
  }
}
