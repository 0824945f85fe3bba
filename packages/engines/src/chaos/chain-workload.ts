import { BadRequestError, type Client, type TransactionReceipt } from '@quorate/cluster'
import type { ClientContext, NodeId, Protocol, Random } from '@quorate/core/model'
import { chainStateOf, withNonce } from '@quorate/core/model/chain-state'
import { longestWaitOf } from '@quorate/core/user-protocols/chain-assumptions'
import { sleepUnlessAborted } from '../process/sleep.ts'
import { outcomeOf, type RequestCounts } from './workload.ts'

interface ClientSettings {
  readonly index: number
  readonly maxThinkMs: number
  readonly random: Random
  readonly signal: AbortSignal
}

/** Clients that submit transactions to a chain, and wait until they are final if the chain has finality. */
export class ChainWorkload {
  readonly requests: RequestCounts = { done: 0, refused: 0, unknown: 0 }
  /** The block of each transaction that a node has reported as final. */
  readonly finalBlocks: TransactionReceipt['block'][] = []
  readonly #protocol: Protocol
  readonly #nodes: readonly NodeId[]
  #nonce = 0

  constructor(protocol: Protocol, nodes: readonly NodeId[]) {
    this.#protocol = protocol
    this.#nodes = nodes
  }

  /** Submits one transaction after another, until the signal aborts. */
  async keepSubmitting(client: Client, settings: ClientSettings): Promise<void> {
    const { index, maxThinkMs, random, signal } = settings
    // Closing the client ends its wait for a block.
    signal.addEventListener('abort', () => void client.close())
    for (let sequence = 1; !signal.aborted; sequence++) {
      const transaction = this.#newTransaction({
        client: index,
        sequence,
        nodes: this.#nodes,
        random,
      })
      const outcome = await this.#submit(client, transaction)
      if (!signal.aborted) this.requests[outcome] += 1
      await sleepUnlessAborted(random.uniform(0, maxThinkMs), signal)
    }
  }

  #newTransaction(context: ClientContext): string {
    const text = chainStateOf(this.#protocol)?.drawTransaction?.(context) ?? 'transaction'
    this.#nonce += 1
    return withNonce(text, this.#nonce)
  }

  async #submit(client: Client, transaction: string): Promise<keyof RequestCounts> {
    try {
      const receipt = await client.submit(transaction, { awaits: longestWaitOf(this.#protocol) })
      if (receipt.isFinal) this.finalBlocks.push(receipt.block)
      return 'done'
    } catch (error) {
      return error instanceof BadRequestError ? 'refused' : outcomeOf(error)
    }
  }
}
