import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { WriteAheadLog } from '@quorate/cluster/storage/write-ahead-log'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { decode, encode, type LogPosition } from '@quorate/protocol-api'
import { NakamotoRecord } from '@quorate/protocols/nakamoto'
import type { RecordLog } from '../node/machine-host.ts'

export interface ChainLogOptions {
  readonly directory: string
  /** Takes each record of an earlier run, in order, before `open` returns. */
  replay(record: NakamotoRecord): void
  durable(position: LogPosition): void
  failed(error: Error): void
}

/**
 * The node's write-ahead log (WAL). After `kill -9` at any moment it opens with every durable record.
 * Reverting to a snapshot rewrites the log, and the new file replaces the old one atomically.
 */
export class ChainLog implements RecordLog {
  readonly #options: ChainLogOptions
  #log: WriteAheadLog | undefined
  #appended: LogPosition = 0
  #durable: LogPosition = 0
  /** How many records came before the first one of the present file. */
  #before: LogPosition = 0
  /** Records that came while the file was being replaced. */
  #waiting: NakamotoRecord[] = []

  /** @throws LogDamageError if the file is damaged, or is not the log of a regtest node */
  static async open(options: ChainLogOptions): Promise<ChainLog> {
    const log = new ChainLog(options)
    log.#log = await log.#openFile(options.directory, (record) => options.replay(record))
    log.#appended = log.#log.appended
    log.#durable = log.#log.durable
    return log
  }

  private constructor(options: ChainLogOptions) {
    this.#options = options
  }

  get appended(): LogPosition {
    return this.#appended
  }

  get durable(): LogPosition {
    return this.#durable
  }

  append(record: NakamotoRecord): LogPosition {
    this.#appended += 1
    if (this.#log === undefined) this.#waiting.push(record)
    else this.#log.append(encode(NakamotoRecord, record))
    return this.#appended
  }

  /** Replaces the log's contents with these records. An error also goes to `failed`, and leaves the old file as it was. */
  async replace(records: readonly NakamotoRecord[]): Promise<void> {
    await this.#replace(records).catch((error) => {
      this.#options.failed(error)
      throw error
    })
  }

  async close(): Promise<void> {
    await this.#log?.close()
  }

  async #replace(records: readonly NakamotoRecord[]): Promise<void> {
    const { directory } = this.#options
    const before = this.#log
    this.#log = undefined
    this.#before = this.#appended - records.length
    await before?.close()
    const draft = join(directory, 'draft')
    rmSync(draft, { recursive: true, force: true })
    mkdirSync(draft)
    const written = await this.#openFile(draft, () => {})
    for (const record of records) written.append(encode(NakamotoRecord, record))
    await written.close()
    if (written.durable < written.appended) throw new Error(`cannot write ${draft}`)
    renameWithRetrySync(join(draft, 'log'), join(directory, 'log'))
    rmSync(draft, { recursive: true, force: true })
    this.#log = await this.#openFile(directory, () => {})
    this.#becameDurable(this.#log.durable)
    for (const record of this.#waiting.splice(0)) this.#log.append(encode(NakamotoRecord, record))
  }

  async #openFile(
    directory: string,
    replay: (record: NakamotoRecord) => void,
  ): Promise<WriteAheadLog> {
    return await WriteAheadLog.open({
      directory,
      owner: {
        protocol: 'nakamoto',
        node: 0,
        restore: () => {
          throw new Error(`${directory} has the log of another program`)
        },
        replay: (record) => replay(decode(NakamotoRecord, record)),
      },
      durable: (position) => {
        if (this.#log !== undefined) this.#becameDurable(position)
      },
      failed: (error) => this.#options.failed(error),
    })
  }

  #becameDurable(position: LogPosition): void {
    this.#durable = this.#before + position
    this.#options.durable(this.#durable)
  }
}
