import { randomBytes } from 'node:crypto'
import { Credentials } from './http/credentials.ts'
import { RegtestNode } from './node/regtest-node.ts'
import type { RegtestOptions } from './regtest-options.ts'
import type { ChainLog } from './storage/chain-log.ts'
import type { DataDirectory } from './storage/data-directory.ts'
import { keepOnDisk } from './storage/node-storage.ts'
import { TransactionLog } from './storage/transaction-log.ts'
import { WalletLog } from './wallet/wallet-log.ts'
import { Wallets } from './wallet/wallets.ts'

/** 2026-01-01, in seconds since 1970. */
const timeOfSeeds = 1_767_225_600

export interface Parts {
  readonly node: RegtestNode
  readonly wallets: Wallets
  readonly credentials: Credentials
  readonly directory?: DataDirectory | undefined
  readonly log?: ChainLog | undefined
}

/** Creates the node and its wallets, or loads them from a data directory. */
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
  options: RegtestOptions,
): Promise<Parts> {
  const { user, password, rpcauth, time, activationHeights, policy, wallet, seed: asked } = options
  const credentials = new Credentials(user, password, rpcauth)
  const fresh = String(asked ?? randomBytes(16).toString('hex'))
  const seed = directory?.seed(fresh, asked !== undefined) ?? fresh
  const node = new RegtestNode({
    seed,
    activationHeights,
    policy,
    maxTipAgeSeconds: options.maxTipAgeSeconds,
    time: time ?? (asked === undefined ? undefined : timeOfSeeds),
  })
  const walletLog = directory && new WalletLog(directory.walletLogPath, directory.logs)
  const wallets = new Wallets(node, walletLog, wallet)
  const transactions =
    directory && new TransactionLog(directory.transactionLogPath, directory.logs, node)
  const log = directory && (await keepOnDisk(node, directory))
  node.start()
  transactions?.start(options.persistMempool ?? true)
  wallets.start()
  return { node, wallets, credentials, directory, log }
}
