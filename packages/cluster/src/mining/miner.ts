import { Worker } from 'node:worker_threads'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { equalBytes } from '@quorate/protocol-api'
import type { MinerCommand, MinerResult } from './miner-worker.ts'
import type { Target } from './target.ts'

/** The options of a `Miner`. */
export interface MinerOptions {
  /**
   * Called with the header and a nonce that meets the target; with undefined if none of the 2^32 nonces
   * does.
   */
  finished(header: Uint8Array | undefined): void
  failed(error: Error): void
  /**
   * A limit, so that a cluster on one machine leaves it usable. Without it, the miner hashes as fast as
   * it can.
   */
  readonly hashesPerSecond?: number
}

/** Searches for proof of work, double SHA-256 of a block header, in a dedicated thread. */
export class Miner {
  /** The limit for the next job. */
  hashesPerSecond: number
  readonly #options: MinerOptions
  #worker: Worker | undefined
  #job = 0
  /** The worker's current job; undefined when it is idle. */
  #current: { readonly header: Uint8Array; readonly target: Target } | undefined

  constructor(options: MinerOptions) {
    this.#options = options
    this.hashesPerSecond = options.hashesPerSecond ?? Number.MAX_SAFE_INTEGER
  }

  /** Works on this header, the 80 bytes of Bitcoin, instead of any earlier one. */
  work(header: Uint8Array, target: Target): void {
    const current = this.#current
    // Do not restart the same work: it would begin again with nonces that were tried already.
    if (current && equalBytes(current.header, header) && equalBytes(current.target, target)) return
    this.#current = { header, target }
    this.#job += 1
    this.#send({
      kind: 'work',
      job: this.#job,
      header,
      target,
      hashesPerSecond: this.hashesPerSecond,
    })
  }

  rest(): void {
    this.#current = undefined
    this.#job += 1
    if (this.#worker !== undefined) this.#send({ kind: 'rest' })
  }

  async close(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    this.#job += 1
    await worker?.terminate()
  }

  #send(command: MinerCommand): void {
    this.#worker ??= this.#start()
    this.#worker.postMessage(command)
  }

  #start(): Worker {
    const worker = new Worker(siblingModule(import.meta.url, 'miner-worker'))
    worker.on('message', ({ job, header }: MinerResult) => {
      // The result of an earlier job may arrive after the command for the next one.
      if (job !== this.#job) return
      this.#current = undefined
      this.#options.finished(header)
    })
    worker.on('error', (error) => this.#options.failed(error as Error))
    return worker
  }
}
