import type { FileHandle } from 'node:fs/promises'
import { Disk, DiskFile } from '../storage/disk.ts'

/**
 * Real files behind a write cache that dies with the process. The kernel keeps what a killed process wrote
 * even without an fsync. This disk does not, so a kill loses as much as a power failure would.
 */
export class FaultyDisk extends Disk {
  /** While set, every write fails. */
  isFull = false
  /** Once set, only this fraction of the next write reaches its file, and then the power fails. */
  tornFraction: number | undefined
  readonly cutPower: () => void

  constructor(cutPower: () => void) {
    super()
    this.cutPower = cutPower
  }

  override async open(path: string, how: 'existing' | 'create' | 'read'): Promise<DiskFile> {
    return new CachedFile((await super.open(path, how)).handle, this)
  }
}

class CachedFile extends DiskFile {
  readonly #disk: FaultyDisk
  readonly #cached: { bytes: Uint8Array; position: number }[] = []
  #flushed = Promise.resolve()

  constructor(handle: FileHandle, disk: FaultyDisk) {
    super(handle)
    this.#disk = disk
  }

  override write(bytes: Uint8Array, position: number): Promise<void> {
    if (this.#disk.isFull) {
      const error = new Error('ENOSPC: no space left on device, write')
      return Promise.reject(Object.assign(error, { code: 'ENOSPC', syscall: 'write' }))
    }
    this.#cached.push({ bytes: Uint8Array.from(bytes), position })
    return Promise.resolve()
  }

  override async sync(): Promise<void> {
    await this.#flush()
    await super.sync()
  }

  override async size(): Promise<number> {
    await this.#flush()
    return await super.size()
  }

  override async read(position: number, length: number): Promise<Uint8Array> {
    await this.#flush()
    return await super.read(position, length)
  }

  override async truncate(size: number): Promise<void> {
    await this.#flush()
    await super.truncate(size)
  }

  override async close(): Promise<void> {
    try {
      await this.#flush()
    } finally {
      await super.close()
    }
  }

  /** One flush at a time, so that a sync also waits for the writes that an earlier flush took. */
  #flush(): Promise<void> {
    this.#flushed = this.#flushed.then(async () => {
      for (const { bytes, position } of this.#cached.splice(0)) {
        const { tornFraction } = this.#disk
        await super.write(
          bytes.subarray(0, Math.ceil(bytes.length * (tornFraction ?? 1))),
          position,
        )
        if (tornFraction !== undefined) this.#disk.cutPower()
      }
    })
    return this.#flushed
  }
}
