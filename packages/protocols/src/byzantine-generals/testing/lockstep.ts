import { Random } from '@quorate/primitives/random'
import type { Host, NodeId, Outcome, RequestId } from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import {
  type ScriptedEnvironment,
  ScriptedHost,
} from '@quorate/simulator/simulation/scripted/scripted-host'
import type { MessageInFlight } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import {
  type Generals,
  GeneralsMessage,
  type GeneralsRecord,
  type Order,
  orderBytes,
} from '../byzantine-generals.ts'

type GeneralsHost = Host<GeneralsMessage, GeneralsRecord, 'round'>

type Sent = MessageInFlight<GeneralsMessage>

/** A traitor's behaviour: it returns the message unchanged, a different message, or none. */
export type Lie = (sent: Sent) => GeneralsMessage | undefined

/** Runs generals in lockstep: every message that is sent in one round arrives in the next. */
export class Lockstep<G extends Generals> {
  readonly generals: readonly G[]
  readonly replies: { readonly request: RequestId; readonly outcome: Outcome }[] = []
  readonly sent: Sent[] = []
  private readonly traitors: ReadonlySet<NodeId>

  constructor(
    node: new (host: GeneralsHost, parameters: { traitors: number; roundMs: number }) => G,
    options: {
      readonly nodes: number
      readonly m: number
      readonly traitors?: readonly NodeId[]
      readonly lie?: Lie
    },
  ) {
    this.traitors = new Set(options.traitors)
    const environment: ScriptedEnvironment<GeneralsMessage, GeneralsRecord> = {
      nodes: Array.from({ length: options.nodes }, (_, id) => id),
      signatures: new IdealSignatures(new Random(1)),
      sent: (from, to, honest) => {
        const lie = this.traitors.has(from) ? options.lie : undefined
        const message = lie ? lie({ from, to, message: honest }) : honest
        if (message === undefined) return
        GeneralsMessage.freeze(message)
        this.sent.push({ from, to, message })
      },
      output: () => {},
      replied: (_, request, outcome) => this.replies.push({ request, outcome }),
    }
    this.generals = environment.nodes.map(
      (self) =>
        new node(new ScriptedHost(environment, self), { traitors: options.m, roundMs: 100 }),
    )
    for (const general of this.generals) general.start()
  }

  /** Runs from the commander's order until all generals have decided. */
  run(order: Order | undefined): this {
    const [commander] = this.generals
    const request = { client: 0, sequence: 1 }
    if (order) commander?.propose({ kind: 'propose', value: orderBytes(order) }, request)
    let delivered = 0
    while (this.generals.some(({ decision }) => decision === undefined)) {
      for (const general of this.generals) if (!general.decision) general.timeout('round')
      const round = this.sent.slice(delivered)
      delivered = this.sent.length
      for (const { from, to, message } of round) this.generals[to]?.receive(from, message)
    }
    return this
  }

  /** Returns the orders that the loyal lieutenants obey. */
  get obeyed(): Order[] {
    return this.generals.flatMap(({ decision, host, isCommander }) =>
      isCommander || this.traitors.has(host.self) || !decision ? [] : [decision],
    )
  }
}
