import { closeSync, existsSync, fdatasync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { decode, encode, type Infer, natural, struct, text } from '@quorate/protocol-api'
import { writeFileAtomicallyNow } from './atomic-file.ts'
import { checksummedBlock, contentOfBlock, isMediaError, readPart } from './checksummed-file.ts'

const FinalState = struct({
  /** The height of a chain's final block, or the revision of a store. */
  at: natural,
  /** The id of that block. It is empty for a store. */
  block: text,
  hash: text,
})
/** The hash of a state that a node has reached with a user's code, and that a replay must reach again. */
export type FinalState = Infer<typeof FinalState>

/** The record fits into one sector, which a disk writes as a whole. */
const sectorBytes = 512
/** After a power failure, the file is at most about this much behind. */
const syncDelayMs = 1_000

export function finalStatePath(directory: string): string {
  return join(directory, 'final-state')
}

/** Undefined if the file is missing or damaged. */
export function readFinalState(directory: string): FinalState | undefined {
  try {
    const block = contentOfBlock(readPart(finalStatePath(directory), 0, sectorBytes))
    return block && decode(FinalState, block.content)
  } catch (error) {
    if (isMediaError(error)) return undefined
    throw error
  }
}

/**
 * The file `final-state` of a running node. It is overwritten in place, so a record survives `kill -9` as soon as `save`
 * returns. Nobody waits for its fsync, since an older record is still true.
 */
export class FinalStateFile {
  readonly #directory: string
  readonly #failed: (error: Error) => void
  #descriptor: number | undefined
  #timer: NodeJS.Timeout | undefined
  #syncing: Promise<void> = Promise.resolve()

  constructor(directory: string, failed: (error: Error) => void) {
    this.#directory = directory
    this.#failed = failed
  }

  read(reportDamage: (path: string) => void): FinalState | undefined {
    const path = finalStatePath(this.#directory)
    const state = readFinalState(this.#directory)
    if (state === undefined && existsSync(path)) reportDamage(path)
    return state
  }

  save(state: FinalState): void {
    const bytes = checksummedBlock(encode(FinalState, state))
    try {
      if (this.#descriptor === undefined) {
        const path = finalStatePath(this.#directory)
        writeFileAtomicallyNow(path, [bytes])
        this.#descriptor = openSync(path, 'r+')
      } else {
        const descriptor = this.#descriptor
        writeSync(descriptor, bytes, 0, bytes.length, 0)
        this.#timer ??= setTimeout(() => this.#sync(descriptor), syncDelayMs).unref()
      }
    } catch (error) {
      this.#failed(error as Error)
    }
  }

  async close(): Promise<void> {
    const descriptor = this.#descriptor
    if (descriptor === undefined) return
    this.#descriptor = undefined
    this.#sync(descriptor)
    await this.#syncing
    closeSync(descriptor)
  }

  #sync(descriptor: number): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#syncing = this.#syncing.then(() => promisify(fdatasync)(descriptor)).catch(this.#failed)
  }
}
