import { existsSync, readdirSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import type { Random } from '@quorate/primitives/random'
import type { LoadedData, OwnDisk } from '../../messages/lockstep.ts'
import type { Persistence } from '../../system-files/redis-persistence.ts'

/** The share of power losses that keep nothing unsynced, which is the case that most bugs need. */
const loseAllShare = 0.4

/**
 * The directory of one Redis. Redis syncs every file before it gives the file its name, except the append-only file. So a
 * power loss only shortens that file. The simulated disk could leave a hole in it, which Redis would refuse to load.
 */
export class RedisDisk implements OwnDisk {
  readonly #directory: string
  #log: { readonly path: string; syncedBytes: number } | undefined

  constructor(directory: string) {
    this.#directory = directory
  }

  get isEmpty(): boolean {
    return readdirSync(this.#directory).length === 0
  }

  /** What a server that starts now will find. */
  dataToLoad({ mode, snapshotFile }: Persistence): LoadedData {
    if (mode === 'append-only file') return this.isEmpty ? 'no append-only file' : mode
    if (this.#has(snapshotFile)) return 'snapshot'
    return mode === 'off' ? 'no persistence' : 'no snapshot'
  }

  #has(path: string): boolean {
    return existsSync(join(this.#directory, path))
  }

  /** Redis has opened its append-only file. It will not sync what an earlier process has written, but the kernel soon does. */
  opened(path: string, bytes: number): void {
    this.#log = { path, syncedBytes: bytes }
  }

  synced(bytes: number): void {
    if (this.#log) this.#log.syncedBytes = bytes
  }

  losePower(random: Random): string[] {
    const log = this.#log
    if (!log || !this.#has(log.path)) return []
    const file = join(this.#directory, log.path)
    const { size } = statSync(file)
    if (size <= log.syncedBytes) return []
    if (!random.bernoulli(loseAllShare)) log.syncedBytes += random.below(size - log.syncedBytes)
    truncateSync(file, log.syncedBytes)
    return [`${log.path}: lost the last ${size - log.syncedBytes} of ${size} bytes`]
  }
}
