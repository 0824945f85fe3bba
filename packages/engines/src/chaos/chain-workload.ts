import { BadRequestError, type Client, type TransactionReceipt } from '@quorate/cluster'
import type { Awaited, Random } from '@quorate/core/model'
import { sleepUnlessAborted } from '../process/sleep.ts'
import { outcomeOf, type RequestCounts } from './workload.ts'

/** Clients that submit transactions to a chain. */
export class ChainWorkload {
  readonly requests: RequestCounts = { done: 0, refused: 0, unknown: 0 }
  /** The block of each transaction that a node has reported as final. */
  readonly finalBlocks: TransactionReceipt['block'][] = []
  #transactions = 0

  /** Submits one transaction after another, until the signal aborts. */
  async keepSubmitting(
    client: Client,
    { awaits, maxThinkMs, random, signal }: ClientSettings,
  ): Promise<void> {
    // Closing the client ends its wait for a block.
    signal.addEventListener('abort', () => void client.close())
    while (!signal.aborted) {
      const outcome = await this.#submit(client, awaits)
      if (!signal.aborted) this.requests[outcome] += 1
      await sleepUnlessAborted(random.uniform(0, maxThinkMs), signal)
    }
  }

  async #submit(client: Client, awaits: Awaited): Promise<keyof RequestCounts> {
    this.#transactions += 1
    try {
      const { block, isFinal } = await client.submit(`transaction ${this.#transactions}`, {
        awaits,
      })
      if (isFinal) this.finalBlocks.push(block)
      return 'done'
    } catch (error) {
      return error instanceof BadRequestError ? 'refused' : outcomeOf(error)
    }
  }
}

interface ClientSettings {
  readonly awaits: Awaited
  readonly maxThinkMs: number
  readonly random: Random
  readonly signal: AbortSignal
}
