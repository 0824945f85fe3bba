import { onTestFinished } from 'vitest'
import { client, leaveOut } from '../../testing/installed-client.ts'

/** The subset of bcoin that the tests use. */
interface Bcoin {
  readonly FullNode: new (options: object) => FullNode
  readonly Network: { get(name: string): { seeds: string[] } }
  readonly MerkleBlock: { fromRaw(bytes: Buffer): { verify(): boolean } }
  readonly TX: { fromRaw(bytes: Buffer): object }
}

interface FullNode {
  readonly chain: { readonly tip: { rhash(): string }; add(block: object): Promise<unknown> }
  readonly miner: { mineBlock(): Promise<object> }
  readonly mempool: { getHistory(): { txid(): string }[] }
  readonly pool: {
    readonly server: { address(): { readonly port: number } }
    readonly options: { port: number }
    discoverExternal(): void
  }
  readonly http: { open(): void; close(): void }
  on(event: 'error', listener: () => void): void
  open(): Promise<void>
  connect(): Promise<void>
  startSync(): void
  sendTX(transaction: object): Promise<void>
  close(): Promise<void>
}

/** An in-memory bcoin full node, with bcoin's regtest rules. It connects only to the test's nodes. */
export async function startBcoin(dialled: readonly string[] = []) {
  // Its native code is not built.
  process.env.NODE_BACKEND = 'js'
  leaveOut('leveldown')
  const bcoin = client<Bcoin>('bcoin')
  bcoin.Network.get('regtest').seeds = []
  const node = new bcoin.FullNode({
    network: 'regtest',
    memory: true,
    workers: false,
    listen: true,
    upnp: false,
    host: '127.0.0.1',
    nodes: dialled,
  })
  // A free port, which its constructor does not allow.
  node.pool.options.port = 0
  // Otherwise bcoin would query a public server for its external address, and open an HTTP port.
  node.pool.discoverExternal = () => {}
  node.http.open = () => {}
  node.http.close = () => {}
  node.on('error', () => {})
  await node.open()
  await node.connect()
  node.startSync()
  onTestFinished(() => node.close())
  return {
    address: `127.0.0.1:${node.pool.server.address().port}`,
    tip: () => node.chain.tip.rhash(),
    pool: () => node.mempool.getHistory().map((transaction) => transaction.txid()),
    send: (hex: string) => node.sendTX(bcoin.TX.fromRaw(Buffer.from(hex, 'hex'))),
    acceptsProof: (hex: string) => bcoin.MerkleBlock.fromRaw(Buffer.from(hex, 'hex')).verify(),
    async mine(count: number): Promise<void> {
      for (let i = 0; i < count; i += 1) await node.chain.add(await node.miner.mineBlock())
    },
  }
}
