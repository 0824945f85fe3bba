import type { Host, NodeId, Outcome, RequestId, StateMachine } from '../../../model/index.ts'
import { Random } from '../../../model/random.ts'
import { IdealSignatures } from '../../../simulator/signatures.ts'
import {
  type Generals,
  GeneralsMessage,
  type GeneralsRecord,
  type Order,
  orderBytes,
} from '../byzantine-generals.ts'

type GeneralsHost = Host<GeneralsMessage, GeneralsRecord, 'round'>

interface Sent {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: GeneralsMessage
}

/** A traitor's behaviour: it returns the message unchanged, a different message, or none. */
export type Lie = (sent: Sent) => GeneralsMessage | undefined

/** Runs generals in lockstep: every message that is sent in one round arrives in the next. */
export class Lockstep<G extends Generals> {
  readonly generals: readonly G[]
  readonly replies: { readonly request: RequestId; readonly outcome: Outcome }[] = []
  readonly sent: Sent[] = []
  private readonly traitors: ReadonlySet<NodeId>
  private readonly lie: Lie
  private readonly signatures = new IdealSignatures(new Random(1))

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
    this.lie = options.lie ?? (({ message }) => message)
    const nodes = Array.from({ length: options.nodes }, (_, id) => id)
    this.generals = nodes.map(
      (self) => new node(this.hostOf(self, nodes), { traitors: options.m, roundMs: 100 }),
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

  private hostOf(self: NodeId, nodes: readonly NodeId[]): GeneralsHost {
    const unused = (): never => {
      throw new Error('a general asks its host for no such thing')
    }
    return {
      self,
      nodes,
      peers: nodes.filter((node) => node !== self),
      application: undefined as unknown as StateMachine,
      arena: new Map(),
      send: (to, message) => {
        const sent = { from: self, to, message }
        const outgoing = this.traitors.has(self) ? this.lie(sent) : message
        if (outgoing === undefined) return
        GeneralsMessage.freeze(outgoing)
        this.sent.push({ ...sent, message: outgoing })
      },
      setTimer: () => {},
      output: () => {},
      reply: (request, outcome) => this.replies.push({ request, outcome }),
      sign: (bytes) => this.signatures.sign(self, bytes),
      verify: (signer, bytes, signature) => this.signatures.verify(signer, bytes, signature),
      now: unused,
      random: unused,
      sendEagerly: unused,
      cancelTimer: unused,
      persist: unused,
      hash: unused,
      mine: unused,
      stopMining: unused,
      verifyWork: unused,
      replyEagerly: unused,
    }
  }
}
