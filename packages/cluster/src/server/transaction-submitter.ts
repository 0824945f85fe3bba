import { randomInt } from 'node:crypto'
import type { Awaited, Outcome, RequestId } from '@quorate/protocol-api'
import {
  chainStateOf,
  isOversizeRefusal,
  refusalReasonOf,
} from '@quorate/protocol-api/contract/chain-state'
import { serversOf } from '@quorate/protocol-api/system-model/role-assignment'
import { openNetworkHint } from '../config/open-network-hint.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { errorPhrases } from '../wire/call-error-kind.ts'
import { CallError, codes, failures } from '../wire/method.ts'
import { submitPollMs, submitRequest, submitResponse } from '../wire/submit-messages.ts'

const maxPendingCalls = 1_024

/** Serves `submitMethod`: it gives clients' transactions to the node of a chain, and waits for the receipts. */
export class TransactionSubmitter {
  readonly #host: ProcessHost
  readonly #intervalMs: number
  /**
   * A node remembers each client's latest request until a block serves it, which may be never. Calls reuse these
   * client ids, so that abandoned requests cannot fill its memory.
   */
  readonly #idleClients: { readonly client: number; sequence: number }[] = []
  #pendingCalls = 0

  constructor(host: ProcessHost, intervalMs: number) {
    this.#host = host
    this.#intervalMs = intervalMs
  }

  /** @throws CallError */
  async answer(request: Uint8Array): Promise<Uint8Array> {
    const { transaction: byteString, awaitsFinal } = submitRequest.decode(request)
    const transaction = new Uint8Array(Buffer.from(byteString, 'latin1'))
    const { outputs, protocol, node } = this.#host
    const state = chainStateOf(protocol)
    this.#check(awaitsFinal)
    this.#checkRole(transaction)
    const deadlineMs = performance.now() + submitPollMs
    const wasKnown = state?.hasTransaction(node, transaction) ?? false
    // A client that awaits finality also learns which block has its transaction in the meantime.
    let reply = await this.#reply(transaction, 'included', deadlineMs)
    if (reply?.blockId !== undefined && awaitsFinal)
      reply = (await this.#reply(transaction, 'final', deadlineMs)) ?? reply
    const { blockId, refusal = '' } = reply ?? {}
    const block = blockId === undefined ? undefined : outputs.blockOnChain(blockId)
    const isFinal = block !== undefined && block.height <= (outputs.finalised?.height ?? -1)
    // The hash of a final state must be on disk before a client relies on that state.
    if (isFinal) await this.#host.untilDurable()
    return submitResponse.encode({
      block,
      isFinal,
      intervalMs: this.#intervalMs,
      refusal,
      undoneBlock: state?.undoneBlockOf(node, transaction),
      wasKnown,
    })
  }

  #check(awaitsFinal: boolean): void {
    const { name, requests, finality } = this.#host.protocol
    if (requests.submit === undefined) {
      throw new CallError(
        codes.unimplemented,
        requests.pay
          ? `${name} takes only payments between its nodes' wallets: for transactions of your own, make a chain with quorate new NAME --chain${openNetworkHint({ name })}`
          : `${name} takes no transactions: declare requests.submit`,
      )
    }
    if (awaitsFinal && finality === 'none') {
      throw new CallError(
        codes.failedPrecondition,
        `no block of ${name} is ever final: wait only until the transaction is included`,
      )
    }
    if (this.#pendingCalls >= maxPendingCalls) throw failures.tooMany()
  }

  /** The client retries this refusal on its other endpoints. */
  #checkRole(transaction: Uint8Array): void {
    const { protocol, nodes, self, nodeName } = this.#host
    if (!protocol.nodeRoles || !protocol.requests.submit) return
    const { kind } = protocol.requests.submit(transaction, 'included') as { kind: string }
    const servers = serversOf(protocol, nodes.length, kind)
    if (!servers || servers.includes(self)) return
    throw new CallError(
      codes.failedPrecondition,
      `${nodeName} ${errorPhrases.wrongRole}: send them to node ${servers.join(' or ')}`,
    )
  }

  /** The block that has the transaction, or why the rules refuse it. Undefined if the node has not replied by the deadline. */
  async #reply(
    transaction: Uint8Array,
    awaits: Awaited,
    deadlineMs: number,
  ): Promise<{ readonly blockId?: string; readonly refusal?: string } | undefined> {
    const session = this.#idleClients.pop() ?? { client: randomInt(2 ** 48 - 1), sequence: 0 }
    session.sequence += 1
    this.#pendingCalls += 1
    const command = this.#host.protocol.requests.submit?.(transaction, awaits)
    const outcome = await this.#propose(command, { ...session }, deadlineMs)
    this.#pendingCalls -= 1
    this.#idleClients.push(session)
    if (outcome?.kind !== 'refused')
      return outcome && { blockId: Buffer.from(outcome.result).toString() }
    const refusal = refusalReasonOf(outcome)
    if (refusal !== undefined) return { refusal }
    if (!isOversizeRefusal(outcome)) throw new CallError(codes.resourceExhausted, outcome.reason)
    throw new CallError(
      codes.invalidArgument,
      `a transaction of ${transaction.length} bytes is ${outcome.reason}`,
    )
  }

  #propose(command: unknown, request: RequestId, deadlineMs: number): Promise<Outcome | undefined> {
    return new Promise((resolve) => {
      const answer = (outcome?: Outcome) => {
        clearTimeout(timer)
        this.#host.forget(request, answer)
        resolve(outcome)
      }
      const timer = setTimeout(answer, Math.max(0, deadlineMs - performance.now())).unref()
      this.#host.propose(command, request, answer)
    })
  }
}
