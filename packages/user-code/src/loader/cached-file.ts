/** The files in which compiled TypeScript is cached. A cache that cannot be used only costs time. */

import { createHash } from 'node:crypto'
import { readFileSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import { cacheFolderPath, userCacheFolder } from './cache-folder.ts'

export class CachedFile {
  readonly #name: string

  /** @param key JSON data */
  constructor(key: unknown, extension: string) {
    const hash = createHash('sha256').update(JSON.stringify(key)).digest('hex')
    this.#name = hash.slice(0, 32) + extension
  }

  read(): Buffer | undefined {
    let data: Buffer | undefined
    try {
      const path = join(cacheFolderPath('typescript'), this.#name)
      data = readFileSync(path)
      // Only the files that were not used for a day are removed.
      utimesSync(path, new Date(), new Date())
    } catch {
      // There is no such file, or it belongs to another user.
    }
    return data
  }

  write(data: string | Buffer, { flush = false } = {}): void {
    try {
      writeAndRename(join(userCacheFolder('typescript'), this.#name), data, { flush })
    } catch {
      // The user may have no home folder, or a full disk.
    }
  }
}
