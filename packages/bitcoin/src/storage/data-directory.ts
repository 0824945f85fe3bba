import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { DirectoryLock } from '@quorate/cluster/storage/directory-lock'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import { LogWriter } from '../log-writer.ts'
import { ChainLog, type ChainLogOptions } from './chain-log.ts'
import { networkFile } from './network-file.ts'

/** Clients of Bitcoin Core look for the cookie file in a folder with the name of the chain. */
const regtestFolder = 'regtest'

/** The directory in which a node keeps its chain, its seed and its cookie. One process uses it at a time. */
export class DataDirectory {
  readonly path: string
  readonly logs: LogWriter
  readonly #lock: DirectoryLock
  #cookiePath: string | undefined

  /** @throws DirectoryInUseError, or RangeError if the directory is Bitcoin Core's or another chain's */
  constructor(directory: string, chain: 'regtest' | 'private network' = 'regtest') {
    this.path = chain === 'regtest' ? join(directory, regtestFolder) : directory
    if (chain === 'regtest' && existsSync(join(directory, networkFile)))
      throw new RangeError(
        `${directory} has a node of a private network, and not of regtest: choose another directory`,
      )
    if (existsSync(join(this.path, 'blocks', 'blk00000.dat')))
      throw new RangeError(
        `${this.path} has Bitcoin Core's files, which Quorate cannot read: choose another directory`,
      )
    // Bitcoin Core's test framework expects this folder. The wallets' keys are in one file beside it.
    if (chain === 'regtest') mkdirSync(join(this.path, 'wallets'), { recursive: true })
    this.#lock = DirectoryLock.acquire(this.path)
    // Tests make thousands of addresses and payments on regtest, and need not survive a power cut.
    this.logs = new LogWriter(this.path, chain !== 'regtest')
  }

  async openChainLog(options: Omit<ChainLogOptions, 'directory'>): Promise<ChainLog> {
    // Harnesses copy `blocks` to clone a chain. Version 1 of the directory has the log beside that folder.
    const directory = existsSync(join(this.path, 'log')) ? this.path : join(this.path, 'blocks')
    mkdirSync(directory, { recursive: true })
    return await ChainLog.open({ ...options, directory })
  }

  get walletLogPath(): string {
    return join(this.path, 'keys.jsonl')
  }

  get transactionLogPath(): string {
    return join(this.path, 'transactions.jsonl')
  }

  /**
   * Returns the chain's seed, which is fixed when the chain is created.
   * @param wanted the seed for a new chain
   * @param isAsked whether the user specified it
   * @throws SeedMismatchError if the user specified a different seed than the chain has
   */
  seed(wanted: string, isAsked: boolean): string {
    const path = join(this.path, 'seed')
    if (!existsSync(path)) {
      // A process that is killed here must not leave half a seed.
      writeAndRename(path, `${wanted}\n`, { temporary: `${path}.new`, isSecret: true })
    }
    const kept = readSeed(this.path)
    if (isAsked && kept !== wanted) {
      throw new SeedMismatchError(`${this.path} has a chain with seed ${kept}, not ${wanted}`)
    }
    return kept
  }

  /** Writes the cookie file, readable only by its owner. */
  writeCookie(line: string, file = '.cookie'): void {
    const path = resolve(this.path, file)
    // A client that polls for the file must not read half of it.
    writeAndRename(path, line, { temporary: `${path}.tmp`, mode: 0o600 })
    this.#cookiePath = path
  }

  /** If lines of the logs cannot be written by now, the node ends with a StorageFailure. */
  release(): void {
    try {
      this.logs.flush()
    } catch (error) {
      this.logs.fail(error)
    }
    if (this.#cookiePath !== undefined) rmSync(this.#cookiePath, { force: true })
    this.#lock.release()
  }
}

export function readSeed(directory: string): string {
  return readFileSync(join(directory, 'seed'), 'utf8').replace(/\r?\n$/, '')
}

class SeedMismatchError extends Error {
  override readonly name = 'SeedDiffers'
}
