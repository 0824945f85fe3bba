import type { Micros, NodeId, Reply, RequestForms, RequestId } from '@quorate/protocol-api'
import type { Simulator, Workload } from '../simulator.ts'

export interface PaymentSettings {
  readonly clients: number
  /** The largest payment, in the chain's smallest unit. */
  readonly maximumAmount: number
  readonly fee: number
  /** The pause between a reply and the next payment. */
  readonly thinkMicros: Micros
  /**
   * After this time without a reply, a client retries at the same node, whose wallet deduplicates the
   * request.
   */
  readonly timeoutMicros: Micros
}

/** A payment that its node reported as final. */
export interface FinalPayment {
  readonly request: RequestId
  readonly from: NodeId
  readonly to: NodeId
  readonly amount: number
}

interface ClientState {
  sequence: number
  /** The outstanding payment; undefined during the think time. */
  pending:
    | {
        readonly from: NodeId
        readonly to: NodeId
        readonly amount: number
        readonly calledMicros: Micros
      }
    | undefined
}

/** Clients that each ask a random node to pay another, and wait until the payment is final. */
export class PaymentWorkload implements Workload {
  readonly finalPayments: FinalPayment[] = []
  onLatency: ((micros: Micros) => void) | undefined = undefined
  /** @internal Called with the node that reported a payment as final, and the time that its client waited. */
  onReply: ((from: NodeId, waitedMicros: Micros) => void) | undefined = undefined
  /** @internal The nodes that a client may ask to pay (default: all). */
  payersOf: ((client: number) => readonly NodeId[]) | undefined = undefined
  private readonly settings: PaymentSettings
  private readonly pay: NonNullable<RequestForms['pay']>
  private readonly clients: ClientState[]

  constructor(settings: PaymentSettings, pay: NonNullable<RequestForms['pay']>) {
    this.settings = settings
    this.pay = pay
    this.clients = Array.from({ length: settings.clients }, () => ({
      sequence: 0,
      pending: undefined,
    }))
  }

  start(simulator: Simulator): void {
    for (let client = 0; client < this.clients.length; client++) {
      this.wait(
        simulator,
        client,
        simulator.workloadRandom.below(Math.max(1, this.settings.thinkMicros)),
      )
    }
  }

  woken(simulator: Simulator, client: number): void {
    const state = this.clients[client] as ClientState
    if (!state.pending) {
      const { nodes } = simulator.options
      const random = simulator.workloadRandom
      const from = this.payersOf ? random.pick(this.payersOf(client)) : random.below(nodes)
      const to = nodes === 1 ? from : (from + 1 + random.below(nodes - 1)) % nodes
      state.sequence++
      const amount = 1 + random.below(this.settings.maximumAmount)
      state.pending = { from, to, amount, calledMicros: simulator.nowMicros }
    }
    const { from, to, amount } = state.pending
    simulator.request(client, from, this.pay(to, amount, this.settings.fee), {
      client,
      sequence: state.sequence,
    })
    this.wait(simulator, client, this.settings.timeoutMicros)
  }

  replied(simulator: Simulator, client: number, reply: Reply): void {
    const state = this.clients[client] as ClientState
    const { pending } = state
    if (!pending || reply.request.sequence !== state.sequence) return
    if (reply.outcome.kind === 'done') {
      const { from, to, amount, calledMicros } = pending
      this.finalPayments.push({ request: reply.request, from, to, amount })
      this.onLatency?.(simulator.nowMicros - calledMicros)
      this.onReply?.(from, simulator.nowMicros - calledMicros)
    }
    state.pending = undefined
    this.wait(simulator, client, this.settings.thinkMicros)
  }

  /** How long each outstanding payment has waited so far. */
  *waits({ nowMicros }: Simulator): Generator<Micros, void> {
    for (const { pending } of this.clients) if (pending) yield nowMicros - pending.calledMicros
  }

  private wait(simulator: Simulator, client: number, micros: Micros): void {
    simulator.wakeAt(simulator.nowMicros + Math.max(1, micros), client)
  }
}
