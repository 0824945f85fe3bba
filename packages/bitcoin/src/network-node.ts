import { isIP } from 'node:net'
import { addressText } from '@quorate/cluster/network/address'
import { canonicalHost } from './discovery/address-scope.ts'
import { KnownPeers } from './discovery/known-peers.ts'
import { EsploraRoute } from './esplora/esplora-route.ts'
import { networkExplorerRoutes } from './explorer/network-routes.ts'
import { allFeatures, type Features } from './features.ts'
import { Credentials } from './http/credentials.ts'
import { type HttpRoute, HttpServer } from './http/http-server.ts'
import { networkCallRoute } from './http/network-call-route.ts'
import { RegtestClientRoute } from './http/regtest-client-route.ts'
import { RestRoute } from './http/rest-route.ts'
import { RpcRoute } from './http/rpc-route.ts'
import { sameOriginOnly } from './http/same-origin.ts'
import { checkPortsFree } from './network/free-ports.ts'
import { checkHashRate, defaultHashesPerSecond } from './network/hash-rate.ts'
import { prepareDirectory } from './network/joining.ts'
import { checkName } from './network/miner-name.ts'
import { networkCalls } from './network/network-calls.ts'
import { Participant } from './network/participant.ts'
import { PeerNetwork } from './network/peer-network.ts'
import { openStoredNode, type StoredNode } from './network/stored-node.ts'
import { ensurePageToken, pageUrlOf } from './network/token-file.ts'
import { localPeerOf } from './p2p/local-peer.ts'
import { PeerManager } from './p2p/peer-manager.ts'
import { JsonRpc } from './rpc/json-rpc.ts'
import { jsonText } from './rpc/json-text.ts'
import { methodsWithoutControls } from './rpc/methods/index.ts'
import type { RpcContext } from './rpc/rpc-context.ts'
import { chosenWallet } from './rpc/wallet-selection.ts'
import { Shutdown } from './shutdown.ts'

export interface NetworkNodeOptions {
  readonly directory: string
  /** The nodes to stay connected to, as `HOST:PORT`. A new directory takes its network from the first. */
  readonly join?: readonly string[] | undefined
  readonly name?: string | undefined
  /** The IP address for the peer port (default: 127.0.0.1). The HTTP port is always on 127.0.0.1. */
  readonly bind?: string | undefined
  /** By default, the node takes the ports that it had last, or else free ones. */
  readonly port?: number | undefined
  readonly peerPort?: number | undefined
  readonly hashesPerSecond?: number | undefined
  /** The JSON-RPC credentials (default: `__cookie__` and a random password). */
  readonly user?: string | undefined
  readonly password?: string | undefined
  readonly log?: ((line: string) => void) | undefined
  /** Reads the time in whole seconds since 1970 (default: the system clock). */
  readonly clock?: (() => number) | undefined
}

/** A stranger could keep the node busy by asking for filters. */
const features: Features = { ...allFeatures, electrum: false, peerBlockFilters: false }

/** A node of a private network, with its two ports: one for its peers, and one for its owner. */
export class NetworkNode extends Participant {
  /** Resolves when the node has stopped, including by the `stop` RPC. It rejects if the disk has failed. */
  readonly ended: Promise<void>
  readonly #bind: string
  readonly #credentials: Credentials
  readonly #jsonRpc = new JsonRpc(methodsWithoutControls(), (call) => this.sender.whenIdle(call))
  readonly #shutdown: Shutdown
  #http: HttpServer | undefined

  /**
   * Resolves when the ports are open. A new node then downloads the chain, and mines after that.
   * @throws RangeError, DirectoryInUseError, LogDamageError, or the system's error for a port or a file
   */
  static async start(options: NetworkNodeOptions): Promise<NetworkNode> {
    const { directory, join = [], name, bind, hashesPerSecond = defaultHashesPerSecond } = options
    checkHashRate(hashesPerSecond)
    if (name !== undefined) checkName(name)
    if (bind !== undefined && !isIP(bind))
      throw new RangeError(
        `cannot bind to ${JSON.stringify(bind)}: give an IP address, such as 0.0.0.0`,
      )
    await prepareDirectory(directory, join, () =>
      checkPortsFree([
        { host: canonicalHost(bind ?? '127.0.0.1'), port: options.peerPort ?? 0 },
        { host: '127.0.0.1', port: options.port ?? 0 },
      ]),
    )
    const stored = await openStoredNode(directory, options.clock)
    let node: NetworkNode | undefined
    try {
      stored.save({ ...(name && { name }), ...(join.length > 0 && { join }) })
      node = new NetworkNode(stored, options)
      await node.#openPorts(options)
      node.begin(hashesPerSecond)
      return node
    } catch (error) {
      await (node?.stop() ?? stored.close())
      throw error
    }
  }

  private constructor(stored: StoredNode, options: NetworkNodeOptions) {
    const { log = () => {}, user, password } = options
    const bind = canonicalHost(options.bind ?? '127.0.0.1')
    const manager = new PeerManager(stored.node, localPeerOf(features))
    const known = new KnownPeers(stored.directory.path, stored.settings.join, log)
    super(stored, new PeerNetwork(stored, manager, known, bind, log), log)
    this.#bind = bind
    this.#credentials = new Credentials(user, password)
    this.#shutdown = new Shutdown(() => this.#close(), stored.directory.logs)
    this.ended = this.#shutdown.ended
  }

  get port(): number {
    return this.stored.settings.port ?? 0
  }

  get peerPort(): number {
    return this.stored.settings.peerPort ?? 0
  }

  get peerAddress(): string {
    return addressText({ host: this.#bind, port: this.peerPort })
  }

  /** The base URL of JSON-RPC, REST and Esplora, without credentials. */
  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  /** The link to the page, with its token. */
  get pageUrl(): string {
    return pageUrlOf(this.stored.directory.path, this.url)
  }

  get rpcUrl(): string {
    const { user, password } = this.#credentials
    return `http://${[user, password].map(encodeURIComponent).join(':')}@127.0.0.1:${this.port}`
  }

  /** Calls a JSON-RPC method without HTTP. @throws RpcError */
  async rpc<Result = unknown>(method: string, ...parameters: unknown[]): Promise<Result> {
    return JSON.parse(jsonText(await this.#jsonRpc.run(method, parameters, this.#context('/'))))
  }

  async stop(): Promise<void> {
    await this.#shutdown.stop()
  }

  async #openPorts({ port, peerPort }: NetworkNodeOptions): Promise<void> {
    const { manager } = this.network
    const routes = this.#routes().map(sameOriginOnly)
    await onPort(peerPort, this.peerPort, (chosen) => manager.listen(chosen, this.#bind))
    this.#http = await onPort(port, this.port, (chosen) => HttpServer.open(chosen, routes))
    this.stored.save({ port: this.#http.port, peerPort: manager.port })
    this.stored.directory.writeCookie(this.#credentials.cookie)
  }

  #routes(): HttpRoute[] {
    const call = (method: string, parameters: readonly unknown[]) =>
      this.#jsonRpc.run(method, parameters, this.#context('/'))
    return [
      ...networkExplorerRoutes(this, ensurePageToken(this.stored.directory.path)),
      networkCallRoute(networkCalls(this), this.#credentials),
      new RpcRoute(this.#jsonRpc, this.#credentials, (path) => this.#context(path)),
      new RestRoute(this.node, call),
      new EsploraRoute(this.node, call),
      new RegtestClientRoute(this.node),
    ]
  }

  #context(path: string): RpcContext {
    const { node, wallets } = this.stored
    return {
      node,
      features,
      wallets,
      peers: this.network.manager,
      addressBook: this.network.known.book,
      running: this.#jsonRpc.running,
      logPath: '',
      wallet: () => chosenWallet(wallets, path, false),
      stop: () => void this.stop(),
    }
  }

  async #close(): Promise<void> {
    await this.#http?.close()
    await this.end()
    await this.network.manager.close()
    this.network.known.saveIfChanged()
    await this.stored.close()
  }
}

/** Peers and bookmarks remember a node's ports, so it keeps them unless another program has taken them. */
async function onPort<T>(
  given: number | undefined,
  last: number,
  open: (port: number) => Promise<T>,
): Promise<T> {
  try {
    return await open(given ?? last)
  } catch (error) {
    if (given !== undefined || (error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    return await open(0)
  }
}
