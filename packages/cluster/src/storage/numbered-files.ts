import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { tempSuffix } from './atomic-file.ts'
import type { Disk } from './disk.ts'

/** The files `KIND-NUMBER` of a data directory. Their names sort as their numbers do. */
export class NumberedFiles {
  readonly #disk: Disk
  readonly #directory: string
  readonly #kind: string

  constructor(disk: Disk, directory: string, kind: 'log' | 'checkpoint' | 'snapshot') {
    this.#disk = disk
    this.#directory = directory
    this.#kind = kind
  }

  pathOf(number: number): string {
    return join(this.#directory, `${this.#kind}-${String(number).padStart(16, '0')}`)
  }

  /** The numbers of the complete files, in ascending order. */
  numbers(): number[] {
    return this.#names('').map((name) => Number(name.slice(this.#kind.length + 1)))
  }

  async removeBelow(limit: number): Promise<void> {
    for (const number of this.numbers())
      if (number < limit) await this.#disk.remove(this.pathOf(number))
  }

  /** Deletes the temporary files that a crash has left behind. */
  async removeTempFiles(): Promise<void> {
    for (const name of this.#names(tempSuffix)) await this.#disk.remove(join(this.#directory, name))
  }

  #names(ending: string): string[] {
    const pattern = new RegExp(`^${this.#kind}-\\d{16}(.*)$`)
    return readdirSync(this.#directory)
      .filter((name) => pattern.exec(name)?.[1] === ending)
      .sort()
  }
}
