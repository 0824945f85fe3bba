import { targetText } from '@quorate/bitcoin-rules'
import { fromHex } from '@quorate/protocol-api'
import { Miner } from './miner.ts'

export interface ProofOfWorkOptions {
  /**
   * Gets the 80-byte block header template from the node, in a separate step; undefined if the node has
   * stopped.
   */
  template(): Uint8Array | undefined
  /** Passes the solved header of the latest template to the node, in a separate step. */
  mined(header: Uint8Array): void
  failed(error: Error): void
  readonly hashesPerSecond?: number
}

/** How long one template is used. It contains the time, which must stay roughly right. */
const templateLifeMs = 1_000

/** Implements `Host.mine`: works on the node's templates, one after the other, until `stop`. */
export class ProofOfWork {
  readonly #options: ProofOfWorkOptions
  readonly #miner: Miner
  #bits: number | undefined
  #templateDue = false
  #refresh: NodeJS.Timeout | undefined

  constructor(options: ProofOfWorkOptions) {
    this.#options = options
    const { failed, hashesPerSecond } = options
    this.#miner = new Miner({
      finished: (header) => this.#finished(header),
      failed,
      ...(hashesPerSecond !== undefined && { hashesPerSecond }),
    })
  }

  /** May be called from inside a step of the node: the template is requested after the step. */
  mine(nBits: number): void {
    this.#bits = nBits
    this.#requestTemplate()
  }

  /** Changes the limit from the next template on. */
  setHashRate(hashesPerSecond: number): void {
    this.#miner.hashesPerSecond = hashesPerSecond
  }

  stop(): void {
    this.#bits = undefined
    clearTimeout(this.#refresh)
    this.#miner.rest()
  }

  async close(): Promise<void> {
    this.stop()
    await this.#miner.close()
  }

  #requestTemplate(): void {
    clearTimeout(this.#refresh)
    if (this.#templateDue) return
    this.#templateDue = true
    setImmediate(() => {
      this.#templateDue = false
      const bits = this.#bits
      if (bits === undefined) return
      const template = this.#options.template()
      if (template === undefined) return
      this.#miner.work(template, fromHex(targetText(bits)))
      this.#refresh = setTimeout(() => this.#requestTemplate(), templateLifeMs)
    })
  }

  #finished(header: Uint8Array | undefined): void {
    if (header !== undefined) this.#options.mined(header)
    if (this.#bits !== undefined) this.#requestTemplate()
  }
}
