import { utf8Bytes } from '@quorate/primitives/utf8'
import { Waits } from '@quorate/properties/waits'
import type {
  Awaited,
  ClientContext,
  Micros,
  NodeId,
  Reply,
  RequestForms,
} from '@quorate/protocol-api'
import { refusalReasonOf } from '@quorate/protocol-api/contract/chain-state'
import {
  storedTransaction,
  type TextWithNonce,
} from '@quorate/protocol-api/contract/transaction-nonce'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import type { Simulator, Workload } from '../simulator.ts'
import { DrawnTransactions } from './drawn-transactions.ts'

interface TransactionSettings {
  readonly clients: number
  readonly awaits: Awaited
  /** The pause between a reply and the next transaction. */
  readonly thinkMicros: Micros
  /** After this time without a reply, a client submits the same transaction to another node. */
  readonly timeoutMicros: Micros
  /** Draws a transaction that a chain with a state understands (default: opaque text). */
  readonly draw?: ((context: ClientContext) => string) | undefined
  /** The transactions that the scenario submits. The clients avoid their nonces, or they would be repeats. */
  readonly scripted?: readonly TextWithNonce[]
}

/** What a client adds to a nonce that the scenario uses. Clients do not count this far in any run. */
const nonceOffset = 1_000_000_000

interface ClientState {
  sequence: number
  transaction: string
  /** The text that the chain has drawn for it, if any. */
  drawn?: string
  /** When the outstanding transaction was first submitted; undefined during the think time. */
  calledMicros: Micros | undefined
}

/**
 * Clients of a chain that each submit a transaction and wait until it is included, final or refused. A client trusts
 * the node that it asks, as people trust their own full node, so it asks no Byzantine one.
 */
export class TransactionWorkload implements Workload {
  onLatency: ((micros: Micros) => void) | undefined = undefined
  /** @internal Called with each reply that completes a transaction, and the time that its client waited. */
  onReply: ((client: number, from: NodeId, waitedMicros: Micros) => void) | undefined = undefined
  /** @internal What a client waits for (default: the same for all, from the settings). */
  awaitsOf: (client: number) => Awaited = () => this.#settings.awaits
  /** @internal Transactions are padded to this size. */
  minTransactionBytes = 0
  /** For each client, the transactions completed since `markProgress`. */
  readonly completedSinceMark: number[]
  /** @internal How long each client goes without an answer. */
  readonly unanswered: Waits
  /** @internal Once it is set, clients submit no new transaction. */
  isStopping = false
  /** @internal */
  receipts = 0
  /** @internal Empty unless the chain declares its transactions. */
  readonly drawn = new DrawnTransactions()
  readonly #settings: TransactionSettings
  readonly #submit: NonNullable<RequestForms['submit']>
  readonly #clients: ClientState[]
  #refusals = 0
  /** The first transaction that the chain's rules refused, with their reason. */
  #firstRefusal: string | undefined
  #trusted: readonly NodeId[] = []

  constructor(settings: TransactionSettings, submit: NonNullable<RequestForms['submit']>) {
    this.#settings = settings
    this.#submit = submit
    const { clients: length } = settings
    this.#clients = Array.from({ length }, () => ({
      sequence: 0,
      transaction: '',
      calledMicros: undefined,
    }))
    this.unanswered = new Waits(length)
    this.completedSinceMark = this.#clients.map(() => 0)
  }

  start(simulator: Simulator): void {
    const nodes = simulator.hosts.map(({ self }) => self)
    this.#trusted = nodes.filter((node) => !simulator.options.byzantine.has(node))
    if (this.#trusted.length === 0) return
    for (const client of this.#clients.keys()) this.#think(simulator, client)
  }

  woken(simulator: Simulator, client: number): void {
    const state = this.#clients[client] as ClientState
    if (state.calledMicros === undefined) {
      if (this.isStopping) return
      state.sequence++
      state.transaction = this.#newTransaction(simulator, client, state)
      this.unanswered.begin(client, simulator.nowMicros)
      state.calledMicros = simulator.nowMicros
    }
    const { sequence } = state
    const transaction = utf8Bytes(state.transaction)
    const command = this.#submit(transaction, this.awaitsOf(client))
    simulator.request(client, simulator.workloadRandom.pick(this.#trusted), command, {
      client,
      sequence,
    })
    simulator.wakeAt(simulator.nowMicros + this.#settings.timeoutMicros, client)
  }

  replied(simulator: Simulator, client: number, { request, outcome }: Reply, from: NodeId): void {
    const state = this.#clients[client] as ClientState
    const { calledMicros } = state
    if (calledMicros === undefined || request.sequence !== state.sequence) return
    if (outcome.kind === 'done') {
      this.receipts += 1
      this.onLatency?.(simulator.nowMicros - calledMicros)
      this.onReply?.(client, from, simulator.nowMicros - calledMicros)
    } else {
      const reason = refusalReasonOf(outcome)
      if (reason === undefined) return
      this.#refusals += 1
      this.#firstRefusal ??= `'${state.drawn ?? state.transaction}' (${reason})`
    }
    if (state.drawn !== undefined) this.drawn.add([state.drawn, refusalReasonOf(outcome) ?? null])
    this.completedSinceMark[client] = (this.completedSinceMark[client] as number) + 1
    this.unanswered.end(client, simulator.nowMicros)
    state.calledMicros = undefined
    this.#think(simulator, client)
  }

  /**
   * @internal The evidence for progress, if the chain's rules have refused a transaction. Refusals alone do not show that
   * a transaction ever gets into a block.
   */
  get examinedIfRefused(): Examined | undefined {
    if (this.#refusals === 0) return undefined
    const receipts = examined(this.receipts, 'receipt')
    const text = `${receipts.text} and ${examined(this.#refusals, 'refused transaction').text}`
    if (receipts.count > 0) return { count: receipts.count + this.#refusals, text }
    const advice = "list some valid ones in the chain's member transactions"
    return { count: 0, text: `${text}, such as ${this.#firstRefusal}: ${advice}` }
  }

  markProgress(): void {
    this.completedSinceMark.fill(0)
  }

  /** How long each outstanding transaction has waited so far. */
  *waits({ nowMicros }: Simulator): Generator<Micros, void> {
    for (const { calledMicros } of this.#clients) {
      if (calledMicros !== undefined) yield nowMicros - calledMicros
    }
  }

  #newTransaction(simulator: Simulator, client: number, state: ClientState): string {
    const { sequence } = state
    const { draw, clients, scripted = [] } = this.#settings
    if (!draw) return `tx ${client}.${sequence}`.padEnd(this.minTransactionBytes)
    const nodes = simulator.hosts.map(({ self }) => self)
    const text = draw({ client, sequence, nodes, random: simulator.workloadRandom })
    state.drawn = text
    const nonce = (sequence - 1) * clients + client + 1
    const isTaken = scripted.some((one) => one.nonce === nonce && one.text === text)
    return storedTransaction({ text, nonce: isTaken ? nonce + nonceOffset : nonce }, true)
  }

  /** The pause varies around its mean, or every transaction would arrive at the same point of a slot. */
  #think(simulator: Simulator, client: number): void {
    const micros = simulator.workloadRandom.uniform(0, 2 * this.#settings.thinkMicros)
    simulator.wakeAt(simulator.nowMicros + Math.max(1, Math.round(micros)), client)
  }
}
