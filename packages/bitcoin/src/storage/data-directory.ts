import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DirectoryLock } from '@quorate/cluster'
import { ChainLog, type ChainLogOptions } from './chain-log.ts'

/** Clients of Bitcoin Core look for the cookie file in a folder with the name of the chain. */
const chainFolder = 'regtest'

/** The directory in which a node keeps its chain, its seed and its cookie. One process uses it at a time. */
export class DataDirectory {
  readonly path: string
  readonly #lock: DirectoryLock

  /** @throws DirectoryInUseError */
  constructor(directory: string) {
    this.path = join(directory, chainFolder)
    mkdirSync(this.path, { recursive: true })
    this.#lock = DirectoryLock.acquire(this.path)
  }

  async openChainLog(options: Omit<ChainLogOptions, 'directory'>): Promise<ChainLog> {
    return await ChainLog.open({ ...options, directory: this.path })
  }

  get walletLogPath(): string {
    return join(this.path, 'keys.jsonl')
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
      writeFileSync(`${path}.new`, `${wanted}\n`, { mode: 0o600, flush: true })
      renameSync(`${path}.new`, path)
    }
    const kept = readFileSync(path, 'utf8').replace(/\r?\n$/, '')
    if (isAsked && kept !== wanted) {
      throw new SeedMismatchError(`${this.path} has a chain with seed ${kept}, not ${wanted}`)
    }
    return kept
  }

  /** Writes the cookie file, readable only by its owner. */
  writeCookie(line: string): void {
    writeFileSync(join(this.path, '.cookie'), line, { mode: 0o600 })
  }

  release(): void {
    this.#lock.release()
  }
}

class SeedMismatchError extends Error {
  override readonly name = 'SeedDiffers'
}
