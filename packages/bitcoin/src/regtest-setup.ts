import { randomBytes } from 'node:crypto'
import { Credentials } from './http/credentials.ts'
import { RegtestNode } from './node/regtest-node.ts'
import type { ChainLog } from './storage/chain-log.ts'
import type { DataDirectory } from './storage/data-directory.ts'
import { keepOnDisk } from './storage/node-storage.ts'
import { WalletLog } from './wallet/wallet-log.ts'
import { Wallets } from './wallet/wallets.ts'

/** How a test network begins. Whatever is left out is chosen so that many run side by side. */
export interface RegtestOptions {
  /** For JSON-RPC, the routes of regtest-client and the explorer. A free one if left out. */
  readonly port?: number
  /** For wallets that speak the Electrum protocol. A free one if left out. */
  readonly electrumPort?: number
  /** For other nodes, over Bitcoin's wire. A free one if left out. */
  readonly peerPort?: number
  /** Nodes to stay connected to, as `HOST:PORT`. */
  readonly connect?: readonly string[]
  /** Hears which peers come and go, and why. */
  readonly log?: (line: string) => void
  /**
   * The same seed gives the same addresses, blocks and transaction ids, as long as the same is asked of the
   * node. Its clock then stands at 2026-01-01, unless `time` says otherwise.
   */
  readonly seed?: string | number
  /** Where the clock stands, in seconds since 1970. Without a seed it follows the machine's clock. */
  readonly time?: number
  /** Where the chain is kept. Without it all is gone when the node stops. */
  readonly directory?: string
  /** What JSON-RPC asks for. Without a password one is drawn. */
  readonly user?: string
  readonly password?: string
}

/** 2026-01-01, in seconds since 1970. */
const timeOfSeeds = 1_767_225_600

export interface Parts {
  readonly node: RegtestNode
  readonly wallets: Wallets
  readonly credentials: Credentials
  readonly directory?: DataDirectory | undefined
  readonly log?: ChainLog | undefined
}

/** The node and its wallets: new, or as a data directory has them. */
export async function partsOf(options: RegtestOptions): Promise<Parts> {
  if (options.directory === undefined) return await partsIn(undefined, options)
  // Most nodes have no directory, and start sooner without the code for one.
  const { DataDirectory } = await import('./storage/data-directory.ts')
  const directory = new DataDirectory(options.directory)
  try {
    return await partsIn(directory, options)
  } catch (error) {
    directory.release()
    throw error
  }
}

async function partsIn(
  directory: DataDirectory | undefined,
  { user, password, time, seed: asked }: RegtestOptions,
): Promise<Parts> {
  const credentials = new Credentials(user, password)
  const fresh = String(asked ?? randomBytes(16).toString('hex'))
  const seed = directory?.seed(fresh, asked !== undefined) ?? fresh
  const node = new RegtestNode({
    seed,
    time: time ?? (asked === undefined ? undefined : timeOfSeeds),
  })
  const wallets = new Wallets(node, directory && new WalletLog(directory.walletLogPath))
  const log = directory && (await keepOnDisk(node, directory))
  node.start()
  return { node, wallets, credentials, directory, log }
}
