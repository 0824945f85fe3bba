import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Block, fast } from '@quorate/bitcoin-rules'
import { scriptVerifier } from '@quorate/bitcoin-rules/script'
import { DataLossError, LogDamageError } from '@quorate/cluster/storage/log-format'
import { curve } from '../keys/curve.ts'
import { encodePrivateKey } from '../keys/private-key.ts'
import { NodeClock } from '../node/node-clock.ts'
import { RegtestNode } from '../node/regtest-node.ts'
import { DataDirectory, readSeed } from '../storage/data-directory.ts'
import { keepOnDisk } from '../storage/node-storage.ts'
import { TransactionLog } from '../storage/transaction-log.ts'
import type { Wallet } from '../wallet/wallet.ts'
import { WalletLog } from '../wallet/wallet-log.ts'
import { Wallets } from '../wallet/wallets.ts'
import { spacingOf } from './genesis.ts'
import { type ChainNode, NetworkMachine } from './network-machine.ts'
import { keyOfSeed, type NodeKey, readKey } from './node-key.ts'
import {
  type NodeSettings,
  readNodeSettings,
  type StoredSettings,
  writeNodeSettings,
} from './node-settings.ts'
import { importOf } from './paying.ts'

/** A node with everything that its directory has. It has no peers, no miner and no ports yet. */
export interface StoredNode {
  readonly node: ChainNode
  readonly key: NodeKey
  readonly wallets: Wallets
  /** The wallet of the node's key. */
  readonly wallet: Wallet
  readonly directory: DataDirectory
  readonly transactions: TransactionLog
  readonly settings: NodeSettings
  save(changes: Partial<Omit<StoredSettings, 'genesisBlock' | 'address'>>): void
  close(): Promise<void>
}

/** What an interrupted first start leaves behind, and what file managers and file systems add. */
const harmlessFile = /^(seed|lock|quorate-network\.json|\.DS_Store$|lost\+found$)/

export function newSeed(): string {
  return randomBytes(32).toString('hex')
}

/** A node that has not started, and is only in memory. */
export function createNode(genesis: Block, seed: string, clock?: () => number): ChainNode {
  const targetSpacingSeconds = spacingOf(genesis) as number
  const chain = { ...fast, genesis, targetSpacingSeconds, verifyScripts: scriptVerifier(curve) }
  const other = { chain, clock: new NodeClock(undefined, clock), Machine: NetworkMachine }
  // A network may pause for weeks, so the age of the tip says nothing about a download.
  return new RegtestNode({ seed, maxTipAgeSeconds: Infinity }, other) as ChainNode
}

/** @throws RangeError if a new node would write among other files */
export function checkUnused(path: string): void {
  const files = existsSync(path) ? readdirSync(path) : []
  if (files.every((file) => harmlessFile.test(file))) return
  const contents = files.includes('regtest') ? 'a regtest node' : 'other files'
  throw new RangeError(`${path} has ${contents}: choose a new or empty directory`)
}

/** Binds a directory to a network for good. A seed that is there already stays, since it may have coins. */
export function createStoredNode(path: string, genesisBlock: Block, seed = newSeed()): void {
  checkUnused(path)
  mkdirSync(path, { recursive: true, mode: 0o700 })
  const directory = new DataDirectory(path, 'private network')
  try {
    if (readNodeSettings(path)) throw new RangeError(`${path} has a node already`)
    const { address } = keyOfSeed(directory.seed(seed, false))
    const name = `node-${address.slice(-6)}`
    writeNodeSettings(path, { genesisBlock, name, address, hasChain: false, join: [] })
  } finally {
    directory.release()
  }
}

/** @throws DirectoryInUseError, LogDamageError, or RangeError if another file is damaged */
export async function openStoredNode(path: string, clock?: () => number): Promise<StoredNode> {
  const directory = new DataDirectory(path, 'private network')
  try {
    return await load(directory, clock)
  } catch (error) {
    directory.release()
    throw error
  }
}

async function load(directory: DataDirectory, clock?: () => number): Promise<StoredNode> {
  const { path } = directory
  const settings = readNodeSettings(path) as NodeSettings
  const key = readKey(path, settings.address)
  const node = createNode(settings.genesisBlock, readSeed(path), clock)
  const wallets = new Wallets(node, new WalletLog(directory.walletLogPath, directory.logs))
  const wallet = wallets.named('') ?? wallets.create('', 'single-address')
  if (!wallet.keys.ofScript(key.scriptPubKey))
    wallet.keys.record(importOf(`wpkh(${encodePrivateKey(key)})`))
  const transactions = new TransactionLog(directory.transactionLogPath, directory.logs, node)
  const log = await keepOnDisk(node, directory).catch((error: unknown) => {
    if (!(error instanceof DataLossError)) throw error
    throw new LogDamageError(
      `${error.damage}: delete the folder ${join(path, 'blocks')}, and the node downloads the blocks again from another node. It keeps its key`,
    )
  })
  node.start()
  // A node whose blocks were deleted must neither mine nor pay before it has them again.
  if (node.tip.height === 0) Object.assign(settings, { hasChain: false })
  transactions.start(true)
  const save: StoredNode['save'] = (changes) => {
    writeNodeSettings(path, { ...settings, ...changes })
    Object.assign(settings, changes)
  }
  const close = async () => {
    node.stop()
    await log.close()
    directory.release()
  }
  return { node, key, wallets, wallet, directory, transactions, settings, save, close }
}
