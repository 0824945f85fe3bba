import { appendFileSync, closeSync, fsyncSync, openSync, statSync, truncateSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { plainReason } from '@quorate/primitives/error-text'

/** A write has failed, and has left no trace in its file. The node can go on. */
export class WriteRefused extends Error {
  override readonly name = 'WriteRefused'
}

/** The node no longer knows what is on its disk, or cannot store its blocks, so it stops. */
export class StorageFailure extends Error {
  override readonly name = 'StorageFailure'
}

const maxBacklogBytes = 16 << 20

/**
 * Writes the text logs of one data directory, in the order of the calls. It never writes after a torn line: it cuts off
 * what a failed write has left, and if it cannot, it writes nothing more.
 */
export class LogWriter {
  /** Resolves at the first failure that must stop the node. */
  readonly failed: Promise<StorageFailure>
  readonly #directory: string
  readonly #syncs: boolean
  /** The lines of changes that the node has made in memory, and that the disk has refused so far. */
  readonly #backlog: { readonly path: string; readonly line: string }[] = []
  #backlogBytes = 0
  #failure: StorageFailure | undefined
  #markFailed: (failure: StorageFailure) => void = () => {}

  /** @param syncs whether `sync` and `syncNow` wait for the disk. A line survives `kill -9` without that. */
  constructor(directory: string, syncs: boolean) {
    this.#directory = directory
    this.#syncs = syncs
    this.failed = new Promise((resolve) => {
      this.#markFailed = resolve
    })
  }

  /**
   * Writes the line of a change that has not been made yet.
   * @param change what the line stands for, such as "payment 1f…", for the message of a failure
   * @throws WriteRefused if the line is not in the file, StorageFailure if it may be
   */
  append(path: string, line: string, change?: string): void {
    this.flush()
    this.#appendLine(path, line, change)
  }

  /** Writes the line of a change that has been made. If the disk refuses the line, it waits for the next write. */
  appendWhenPossible(path: string, line: string): void {
    this.#backlog.push({ path, line })
    this.#backlogBytes += line.length
    try {
      this.flush()
    } catch (error) {
      if (this.#backlogBytes > maxBacklogBytes) this.fail(error)
    }
  }

  /** Writes the lines that wait. @throws WriteRefused, StorageFailure */
  flush(): void {
    // The retry of a payment whose outcome is unknown must not hear that nothing was paid.
    if (this.#failure) throw this.#failure
    for (let next = this.#backlog[0]; next; next = this.#backlog[0]) {
      this.#appendLine(next.path, next.line)
      this.#backlog.shift()
      this.#backlogBytes -= next.line.length
    }
  }

  /**
   * Makes the lines of a file survive a power cut. After an error, the kernel may have dropped them or may still write
   * them, and a second sync would prove nothing.
   * @throws StorageFailure
   */
  async sync(path: string, change?: string): Promise<void> {
    if (!this.#syncs) return
    try {
      const file = await open(path, 'a')
      try {
        await file.sync()
      } finally {
        await file.close()
      }
    } catch (error) {
      // Nothing may be awaited after this, or the node would stop before it has answered.
      throw this.fail(error, change)
    }
  }

  /** The same, for a caller that must not let other events in between. */
  syncNow(path: string, change?: string): void {
    if (!this.#syncs) return
    let file: number | undefined
    try {
      file = openSync(path, 'a')
      fsyncSync(file)
    } catch (error) {
      throw this.fail(error, change)
    } finally {
      if (file !== undefined) closeSync(file)
    }
  }

  /** The error for a write to the directory that has failed without a trace. */
  refusal(cause: unknown): WriteRefused {
    return new WriteRefused(this.#problem(cause), { cause })
  }

  /** Refuses all further writes, and asks the node to stop. */
  fail(error: unknown, change?: string): StorageFailure {
    const isOwn = error instanceof WriteRefused || error instanceof StorageFailure
    const cause = isOwn ? error.cause : error
    const doubt = change
      ? `. It is not known whether ${change} was made: start the node again, and look for it`
      : ''
    const message = `${this.#problem(cause)}, so the node has stopped${doubt}`
    const failure = new StorageFailure(message, { cause })
    this.#failure ??= failure
    this.#markFailed(failure)
    return failure
  }

  #appendLine(path: string, line: string, change?: string): void {
    let length: number | undefined
    try {
      length = lengthOf(path)
      appendFileSync(path, `${line}\n`, { mode: 0o600 })
    } catch (error) {
      try {
        if (length !== undefined && lengthOf(path) > length) truncateSync(path, length)
      } catch {
        throw this.fail(error, change)
      }
      throw this.refusal(error)
    }
  }

  #problem(cause: unknown): string {
    return `cannot use ${this.#directory}: ${plainReason(cause)}`
  }
}

function lengthOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0
}
