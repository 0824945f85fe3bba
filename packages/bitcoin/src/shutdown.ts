import type { LogWriter } from './log-writer.ts'

/** Stops a node once, on request or because its disk has failed. */
export class Shutdown {
  /** Resolves when the node has stopped. It rejects with a StorageFailure if the node's disk has failed. */
  readonly ended: Promise<void>
  readonly #close: () => Promise<void>
  #stopped: Promise<void> | undefined
  #failure: Error | undefined
  #markEnded: () => void = () => {}

  constructor(close: () => Promise<void>, logs: LogWriter | undefined) {
    this.#close = close
    this.ended = new Promise((resolve, reject) => {
      this.#markEnded = () => (this.#failure ? reject(this.#failure) : resolve())
    })
    // A program need not wait for the end, since its calls fail too.
    this.ended.catch(() => {})
    void logs?.failed.then((failure) => {
      this.#failure = failure
      // The request that has met the failure gets its answer first.
      setImmediate(() => void this.stop())
    })
  }

  async stop(): Promise<void> {
    this.#stopped ??= this.#close().finally(this.#markEnded)
    await this.#stopped
  }
}
