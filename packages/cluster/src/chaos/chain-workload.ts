import type { ClientContext, NodeId, Protocol, Random } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { longestWaitOf } from '@quorate/protocols/define-protocol/chain-assumptions'
import { sleepUnlessAborted } from '@quorate/user-code/threads/sleep'
import { BadRequestError, type Client, type TransactionReceipt } from '../index.ts'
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
      const text = this.#newText({ client: index, sequence, nodes: this.#nodes, random })
      const outcome = await this.#submit(client, text)
      if (!signal.aborted) this.requests[outcome] += 1
      await sleepUnlessAborted(random.uniform(0, maxThinkMs), signal)
    }
  }

  #newText(context: ClientContext): string {
    return chainStateOf(this.#protocol)?.drawTransaction?.(context) ?? 'transaction'
  }

  async #submit(client: Client, text: string): Promise<keyof RequestCounts> {
    this.#nonce += 1
    const options = { nonce: this.#nonce, awaits: longestWaitOf(this.#protocol) }
    try {
      const receipt = await client.submit(text, options)
      if (receipt.isFinal) this.finalBlocks.push(receipt.block)
      return 'done'
    } catch (error) {
      return error instanceof BadRequestError ? 'refused' : outcomeOf(error)
    }
  }
}
