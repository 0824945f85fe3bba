import { ElectrumServer } from './electrum/electrum-server.ts'
import { explorerRoutes } from './explorer/explorer-routes.ts'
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
import { PeerManager } from './p2p/peer-manager.ts'
import { type Parts, partsOf, type RegtestOptions } from './regtest-setup.ts'
import { scriptFrom, transactionFrom } from './rpc/argument-decoding.ts'
import { JsonRpc } from './rpc/json-rpc.ts'
import { jsonText } from './rpc/json-text.ts'
import { methods } from './rpc/methods/index.ts'
import { generate } from './rpc/methods/mining.ts'
import { sendTransaction } from './rpc/methods/transactions.ts'
import type { RpcContext } from './rpc/rpc-context.ts'
import { chosenWallet } from './rpc/wallet-selection.ts'
import { Snapshots } from './snapshots.ts'
import { Faucet } from './wallet/faucet.ts'

export type { RegtestOptions }

const jsonRpc = new JsonRpc(methods)

/**
 * A whole test network in this process: a node with Bitcoin's rules, a faucet, wallets, and the ports
 * through which clients reach them. Amounts are satoshis.
 */
export class Regtest {
  /** The node itself, for whoever wants to look closer. */
  readonly node: RegtestNode
  readonly user: string
  readonly password: string
  readonly #parts: Parts
  readonly #faucet: Faucet
  readonly #snapshots: Snapshots
  readonly #peers: PeerManager
  readonly #links = new Map<Regtest, InProcessLink>()
  /** Resolves when the network has stopped, whoever asked for it: JSON-RPC's `stop` does so too. */
  readonly ended: Promise<void>
  #end: () => void = () => {}
  #http: HttpServer | undefined
  #electrum: ElectrumServer | undefined
  #stopped: Promise<void> | undefined

  /** @throws the system's error if the port is taken */
  static async start(options: RegtestOptions = {}): Promise<Regtest> {
    const regtest = new Regtest(await partsOf(options), options)
    try {
      await regtest.#open(options)
    } catch (error) {
      await regtest.stop()
      throw error
    }
    return regtest
  }

  private constructor(parts: Parts, options: RegtestOptions) {
    const { node, wallets, credentials, log } = parts
    this.#parts = parts
    this.node = node
    this.user = credentials.user
    this.password = credentials.password
    this.#faucet = new Faucet(wallets.hidden('faucet'))
    this.#snapshots = new Snapshots(node, log)
    this.#peers = new PeerManager(node, options.log)
    this.ended = new Promise((resolve) => {
      this.#end = resolve
    })
  }

  async #open({
    port = 0,
    electrumPort = 0,
    peerPort = 0,
    connect = [],
  }: RegtestOptions): Promise<void> {
    const { node, credentials, directory } = this.#parts
    this.#electrum = await ElectrumServer.open(electrumPort, node)
    await this.#peers.listen(peerPort)
    for (const address of connect) this.#peers.add(address)
    directory?.writeCookie(credentials.cookie)
    // Last, so that all ports are open once JSON-RPC answers.
    this.#http = await HttpServer.open(port, [
      ...explorerRoutes(node, this.#faucet),
      new RpcRoute(jsonRpc, credentials, (path) => this.#context(path)),
      new RestRoute(node, (method, parameters) =>
        jsonRpc.run(method, parameters, this.#context('/')),
      ),
      new RegtestClientRoute(node, this.#faucet),
    ])
  }

  #context(path: string): RpcContext {
    const { node, wallets } = this.#parts
    return {
      node,
      wallets,
      faucet: this.#faucet,
      snapshots: this.#snapshots,
      peers: this.#peers,
      wallet: () => chosenWallet(wallets, path),
      stop: () => void this.stop(),
    }
  }

  // Addresses.

  get port(): number {
    return (this.#http as HttpServer).port
  }

  /** Where wallets find the Electrum protocol, over TCP. */
  get electrumPort(): number {
    return (this.#electrum as ElectrumServer).port
  }

  /** Where other nodes find Bitcoin's wire. */
  get peerPort(): number {
    return this.#peers.port
  }

  /** The same as `HOST:PORT`, for `connect` and `addnode`. */
  get peerAddress(): string {
    return `127.0.0.1:${this.peerPort}`
  }

  /** Where JSON-RPC is, without user and password. A browser finds the block explorer there. */
  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  /** The same with user and password, as many clients take it. */
  get rpcUrl(): string {
    const login = [this.user, this.password].map(encodeURIComponent).join(':')
    return `http://${login}@127.0.0.1:${this.port}`
  }

  /** What npm's `regtest-client` wants as `APIURL`. */
  get regtestClientUrl(): string {
    return `${this.url}/1`
  }

  /** Where coins can go back to. */
  get faucetAddress(): string {
    return addressOf(this.#faucet.scriptPubKey, 'regtest') as string
  }

  // What happens on the chain.

  get height(): number {
    return this.node.tip.height
  }

  /**
   * Mines blocks, with what waits for one.
   * @param address gets the reward; the faucet if left out
   * @returns the names of the blocks
   */
  async mine(count = 1, address?: string): Promise<string[]> {
    const payTo = address === undefined ? this.#faucet.scriptPubKey : scriptFrom(address)
    return await this.#settled(await generate(this.node, count, payTo))
  }

  /**
   * Pays to an address. If the faucet lacks coins, it mines blocks first: 101 at the beginning.
   * @returns the name of the transaction, which waits for a block
   */
  async faucet(address: string, satoshis: number): Promise<string> {
    return await this.#settled(this.#faucet.pay(scriptFrom(address), satoshis))
  }

  /**
   * Sends a signed transaction, as hexadecimal digits.
   * @returns its name
   * @throws RpcError with the reason that Bitcoin Core gives
   */
  async send(transaction: string): Promise<string> {
    return await this.#settled(sendTransaction(this.node, transactionFrom(transaction)))
  }

  /** What an address has, waiting payments included. */
  balance(address: string): number {
    return this.node
      .unspent(scriptHashOf(scriptFrom(address)))
      .reduce((sum, { coin }) => sum + coin.value, 0)
  }

  /** How deep a transaction is: 0 while it waits, undefined if it is neither in the chain nor in the pool. */
  confirmations(transaction: string): number | undefined {
    return this.node.confirmations(transaction)
  }

  /**
   * Calls a method of JSON-RPC, without HTTP. Amounts are coins here, as in Bitcoin Core.
   * @throws RpcError
   */
  async rpc<Result = unknown>(method: string, ...parameters: unknown[]): Promise<Result> {
    const result = await jsonRpc.run(method, parameters, this.#context('/'))
    return await this.#settled(JSON.parse(jsonText(result)) as Result)
  }

  // What no other node gives a test.

  /** Sets the clock by which blocks are dated. @param time undefined: it follows the machine's clock */
  setTime(time: Date | number | undefined): void {
    this.node.clock.set(time instanceof Date ? Math.floor(time.getTime() / 1_000) : time)
  }

  /** What fee estimates say, and what the faucet and the wallets pay. @param feeRate satoshis a virtual byte */
  setFeeRate(feeRate: number): void {
    if (!Number.isFinite(feeRate) || feeRate < 0)
      throw new RangeError(`a fee rate of ${feeRate}: it must be 0 or more`)
    this.node.feeRate = Math.round(feeRate * 1_000)
  }

  /** @returns the number of the snapshot */
  snapshot(): number {
    return this.#snapshots.take()
  }

  /** All is as it was at a snapshot. Nodes that are connected would tell this one of what it forgot: cut them off first. */
  async revert(snapshot: number): Promise<void> {
    await this.#snapshots.revert(snapshot)
  }

  /**
   * Replaces the last blocks by others, one more. Their payments wait for a block again.
   * @param transactions of the first new block, as hexadecimal digits: what contradicts them is gone
   */
  async reorg(depth: number, transactions: readonly string[] = []): Promise<void> {
    const first = transactions.map(transactionFrom)
    this.node.reorganise(depth, this.#faucet.scriptPubKey, first)
    await this.node.settled()
  }

  /**
   * Takes back a payment of the faucet or of a wallet: replaces it while it waits, or replaces the block
   * that has it, with all later ones.
   * @returns the name of the transaction that took its place
   */
  async doubleSpend(transaction: string): Promise<string> {
    const wallets = [this.#faucet.wallet, ...this.#parts.wallets.all]
    return await this.#settled(doubleSpend(this.node, wallets, transaction))
  }

  /**
   * Fills the next blocks, so that whoever pays less than `feeRate` waits. It mines a block before.
   * @param feeRate satoshis a virtual byte
   */
  async fillBlocks(count: number, feeRate: number): Promise<void> {
    fillBlocks(this.node, this.#faucet, count, feeRate * 1_000)
    await this.node.settled()
  }

  /**
   * Connects two nodes. Both then have the better of their chains, and each other's waiting payments.
   * @param other a node of this process, which agrees before the call returns; or any node's `HOST:PORT`
   */
  connect(other: Regtest | string): void {
    if (typeof other === 'string') return void this.#peers.add(other)
    if (other === this || this.#links.has(other)) return
    const link = new InProcessLink(this.node, other.node)
    this.#links.set(other, link)
    other.#links.set(this, link)
  }

  /** Cuts two nodes apart: each goes on by itself, until they are connected again. */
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

  /** Closes all ports. What a directory keeps is on disk then. */
  async stop(): Promise<void> {
    this.#stopped ??= this.#close()
    await this.#stopped
  }

  async #close(): Promise<void> {
    for (const other of this.#links.keys()) this.cut(other)
    await this.#http?.close()
    await this.#electrum?.close()
    await this.#peers.close()
    this.node.stop()
    await this.#parts.log?.close()
    this.#parts.directory?.release()
    this.#end()
  }

  async #settled<T>(value: T): Promise<T> {
    await this.node.settled()
    return value
  }
}
