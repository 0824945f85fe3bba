import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import {
  decode,
  encode,
  type Infer,
  type LogPosition,
  natural,
  nodeId,
  struct,
  text,
} from '@quorate/protocol-api'
import { writeFileAtomically } from './atomic-file.ts'
import {
  checksummedBlock,
  contentOfBlock,
  formatVersion,
  labelledFormat,
  readPart,
  unknownFormat,
  versionOf,
  withChecksum,
} from './checksummed-file.ts'
import type { Disk, DiskFile } from './disk.ts'
import { DataLossError } from './log-format.ts'

/** The head is stored in two sectors that are written alternately, so that a torn write leaves one intact. */
const sectorBytes = 512
/** Where format 2 has the position. */
const positionOffset = 8
/** The head is at most this much behind the log. */
const lagMs = 50

const HeadLabel = struct({
  /** The id of the directory. */
  directory: text,
  node: nodeId,
  /** Segments and checkpoints with lower numbers were written in format 2, and have no label. */
  labelledFrom: natural,
})
export type HeadLabel = Infer<typeof HeadLabel>

const LabelledHead = struct({ label: HeadLabel, position: natural, commitIndex: natural })

/** The content of the file `log`. Format 2 has only the position. */
export interface Head {
  readonly label: HeadLabel | undefined
  /** How many records the segments must hold. */
  readonly position: LogPosition
  /** An index up to which the entries in those records are committed. */
  readonly commitIndex: number
}

export function headPath(directory: string): string {
  return join(directory, 'log')
}

/** The format of the log in a directory: 1, 2 or 4, or undefined if there is no log. @throws LogDamageError */
export function logFormatOf(directory: string): number | undefined {
  const path = headPath(directory)
  if (!existsSync(path)) return undefined
  // One intact sector is enough: a flipped bit in the other's version byte is not another format.
  const head = newestHeadIn(path)
  if (head !== undefined) return head.label ? labelledFormat : formatVersion
  const version = versionOf(readPart(path, 0, sectorBytes))
  if (version !== undefined && version > labelledFormat) throw unknownFormat(path, version)
  return version === 1 ? version : formatVersion
}

/** Undefined if the file `log` is missing, damaged or of format 1. */
export function readableHead(directory: string): Head | undefined {
  const path = headPath(directory)
  return existsSync(path) ? newestHeadIn(path) : undefined
}

function newestHeadIn(path: string): Head | undefined {
  const [first, second] = sectorsIn(path)
  if (first === undefined || second === undefined) return first ?? second
  const order = first.position - second.position || first.commitIndex - second.commitIndex
  return order > 0 ? first : second
}

/** The head in each sector; undefined for a sector that is damaged. */
function sectorsIn(path: string): (Head | undefined)[] {
  const file = Buffer.concat([readPart(path, 0, 2 * sectorBytes)], 2 * sectorBytes)
  return [0, sectorBytes].map((start) => {
    const sector = file.subarray(start, start + sectorBytes)
    const block = contentOfBlock(sector)
    const head = block
      ? decode(LabelledHead, block.content)
      : { label: undefined, position: sector.readDoubleLE(positionOffset), commitIndex: 0 }
    return sectorOf(head).equals(sector) ? head : undefined
  })
}

/**
 * The file `log`, which records how many records the WAL segments must hold. Without it, a truncated or
 * deleted segment would look like a torn write. It also records the commit index.
 *
 * It is written after the records are durable, and nobody waits for it, so both numbers may be too low but never too
 * high.
 */
export class LogHead {
  readonly #file: DiskFile
  readonly #failed: (error: unknown) => void
  readonly #label: HeadLabel | undefined
  #position: LogPosition
  #commitIndex: number
  #writtenPosition: LogPosition
  #sector = 0
  #timer: NodeJS.Timeout | undefined
  #writing: Promise<void> = Promise.resolve()

  static async create(disk: Disk, directory: string, head: Head): Promise<void> {
    await writeFileAtomically(disk, headPath(directory), [sectorOf(head), sectorOf(head)])
  }

  /** @throws LogDamageError */
  static read(directory: string): Head {
    const path = headPath(directory)
    if (!existsSync(path)) throw new DataLossError(`${path} is missing`)
    if (statSync(path).size < 2 * sectorBytes) throw new DataLossError(`${path} is cut short`)
    const head = newestHeadIn(path)
    if (head === undefined) throw new DataLossError(`${path} does not match its checksum`)
    return head
  }

  /** @param head what the file holds */
  constructor(file: DiskFile, head: Head, failed: (error: unknown) => void) {
    this.#file = file
    this.#label = head.label
    this.#position = head.position
    this.#writtenPosition = head.position
    this.#commitIndex = head.commitIndex
    this.#failed = failed
  }

  get current(): Head {
    return { label: this.#label, position: this.#position, commitIndex: this.#commitIndex }
  }

  /** Notes that the WAL is durable up to `position`. */
  advance(position: LogPosition): void {
    this.#position = position
    this.#writeSoon()
  }

  /** Notes that the entries up to `index` are committed, and are in the durable part of the WAL. */
  commit(index: number): void {
    if (index <= this.#commitIndex) return
    this.#commitIndex = index
    if (this.#label) this.#writeSoon()
  }

  /** Whether the file holds what was written to it. It waits for the current write, which could look like damage. */
  async isIntact(directory: string): Promise<boolean> {
    for (let awaited: Promise<void> | undefined; awaited !== this.#writing; await awaited)
      awaited = this.#writing
    const path = headPath(directory)
    if (statSync(path, { throwIfNoEntry: false })?.size !== 2 * sectorBytes) return false
    const heads = sectorsIn(path)
    return (
      heads.every((head) => head && head.label?.directory === this.#label?.directory) &&
      heads.some((head) => head?.position === this.#writtenPosition)
    )
  }

  async close(): Promise<void> {
    if (this.#timer !== undefined) this.#write()
    await this.#writing
    await this.#file.close()
  }

  #writeSoon(): void {
    this.#timer ??= setTimeout(() => this.#write(), lagMs).unref()
  }

  #write(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#sector = 1 - this.#sector
    const start = this.#sector * sectorBytes
    this.#writing = this.#writing
      .then(() => {
        this.#writtenPosition = this.#position
        return this.#file.write(sectorOf(this.current), start)
      })
      .catch(this.#failed)
  }
}

function sectorOf({ label, position, commitIndex }: Head): Buffer {
  if (label !== undefined) {
    const content = encode(LabelledHead, { label, position, commitIndex })
    return Buffer.concat([checksummedBlock(content)], sectorBytes)
  }
  const content = Buffer.alloc(8)
  content.writeDoubleLE(position)
  return Buffer.concat([...withChecksum([content])], sectorBytes)
}
