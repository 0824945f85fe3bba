import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { LogPosition } from '@quorate/core/model'
import { writeFileAtomically } from './atomic-file.ts'
import {
  formatVersion,
  readPart,
  unknownFormat,
  versionOf,
  withChecksum,
} from './checksummed-file.ts'
import type { Disk, DiskFile } from './disk.ts'
import { DataLossError } from './log-format.ts'

/** The position is stored in two sectors that are written alternately, so that a torn write leaves one intact. */
const sectorBytes = 512
const positionOffset = 8
/** The head is at most this much behind the log. */
const lagMs = 50

export function headPath(directory: string): string {
  return join(directory, 'log')
}

/** The format of the log in a directory; undefined if there is no log. @throws LogDamageError */
export function logFormatOf(directory: string): number | undefined {
  const path = headPath(directory)
  if (!existsSync(path)) return undefined
  // One intact sector is enough: a flipped bit in the other's version byte is not another format.
  if (positionsIn(path).some((position) => position >= 0)) return formatVersion
  const version = versionOf(readPart(path, 0, sectorBytes))
  if (version !== undefined && version > formatVersion) throw unknownFormat(path, version)
  return version === 1 ? version : formatVersion
}

/** The position in each sector; -1 for a sector that is damaged. */
function positionsIn(path: string): number[] {
  const file = Buffer.concat([readPart(path, 0, 2 * sectorBytes)], 2 * sectorBytes)
  return [0, sectorBytes].map((start) => {
    const position = file.readDoubleLE(start + positionOffset)
    return sectorOf(position).equals(file.subarray(start, start + sectorBytes)) ? position : -1
  })
}

/**
 * The file `log`, which records how many records the WAL segments must hold. Without it, a truncated or
 * deleted segment would look like a torn write.
 *
 * It is written after the records are durable, and nobody waits for it, so it may be too low but never too
 * high.
 */
export class LogHead {
  readonly #file: DiskFile
  readonly #failed: (error: unknown) => void
  #position: LogPosition = 0
  #sector = 0
  #timer: NodeJS.Timeout | undefined
  #writing: Promise<void> = Promise.resolve()

  static async create(disk: Disk, directory: string, position: LogPosition): Promise<void> {
    await writeFileAtomically(disk, headPath(directory), [sectorOf(position), sectorOf(position)])
  }

  /** @throws LogDamageError */
  static read(directory: string): LogPosition {
    const path = headPath(directory)
    if (!existsSync(path)) throw new DataLossError(`${path} is missing`)
    if (statSync(path).size < 2 * sectorBytes) throw new DataLossError(`${path} is cut short`)
    const position = positionsIn(path).reduce((left, right) => Math.max(left, right))
    if (position < 0) throw new DataLossError(`${path} does not match its checksum`)
    return position
  }

  constructor(file: DiskFile, failed: (error: unknown) => void) {
    this.#file = file
    this.#failed = failed
  }

  /** Notes that the WAL is durable up to `position`. */
  advance(position: LogPosition): void {
    this.#position = position
    this.#timer ??= setTimeout(() => this.#write(), lagMs).unref()
  }

  /** Whether both sectors are intact. It waits for the current write, which could look like damage. */
  async isIntact(directory: string): Promise<boolean> {
    for (let awaited: Promise<void> | undefined; awaited !== this.#writing; await awaited)
      awaited = this.#writing
    const path = headPath(directory)
    const isComplete = statSync(path, { throwIfNoEntry: false })?.size === 2 * sectorBytes
    return isComplete && positionsIn(path).every((position) => position >= 0)
  }

  async close(): Promise<void> {
    if (this.#timer !== undefined) this.#write()
    await this.#writing
    await this.#file.close()
  }

  #write(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#sector = 1 - this.#sector
    const start = this.#sector * sectorBytes
    this.#writing = this.#writing
      .then(() => this.#file.write(sectorOf(this.#position), start))
      .catch(this.#failed)
  }
}

function sectorOf(position: LogPosition): Buffer {
  const content = Buffer.alloc(8)
  content.writeDoubleLE(position)
  return Buffer.concat([...withChecksum([content])], sectorBytes)
}
