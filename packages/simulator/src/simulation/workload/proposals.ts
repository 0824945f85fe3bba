import type { Random } from '@quorate/primitives/random'
import { utf8Bytes } from '@quorate/primitives/utf8'
import type { Micros, NodeId, Reply, RequestForms } from '@quorate/protocol-api'
import type { Simulator, Workload } from '../simulator.ts'

export interface ProposalSettings {
  /** Client i proposes to node i, counted modulo the nodes. */
  readonly clients: number
  /** The values that may be proposed. If undefined, each client proposes a different one. */
  readonly values: readonly string[] | undefined
  /** The proposals are made within this time from the start; 0: all at once. */
  readonly spreadMicros: Micros
  /** After this time without a reply, a client retries at its node. */
  readonly timeoutMicros: Micros
}

/** The share of runs in which all clients propose the same value, so that the decision is known in advance. */
const unanimousShare = 0.3

interface ClientState {
  readonly value: Uint8Array
  readonly firstMicros: Micros
  node: NodeId
  /** True once its node has decided, or if the node accepts no proposals. */
  answered: boolean
}

/** Clients that each propose one value to a node, for a protocol that decides once. */
export class ProposalWorkload implements Workload {
  /** Called with the time that each client waited for the decision. */
  onLatency: ((micros: Micros) => void) | undefined = undefined
  /** Called when a client gets its final reply. */
  onAnswer: (() => void) | undefined = undefined
  private readonly settings: ProposalSettings
  private readonly propose: NonNullable<RequestForms['propose']>
  private clients: ClientState[] = []

  constructor(settings: ProposalSettings, propose: NonNullable<RequestForms['propose']>) {
    this.settings = settings
    this.propose = propose
  }

  start(simulator: Simulator): void {
    const { clients, spreadMicros } = this.settings
    const random = simulator.workloadRandom
    const values = this.drawValues(random)
    const servers =
      values[0] === undefined ? undefined : simulator.serversOf(this.propose(utf8Bytes(values[0])))
    this.clients = Array.from({ length: clients }, (_, client) => ({
      value: utf8Bytes(values[client] as string),
      firstMicros: simulator.nowMicros + (spreadMicros > 0 ? random.below(spreadMicros) : 0),
      node: servers?.[client % servers.length] ?? client % simulator.options.nodes,
      answered: false,
    }))
    for (const [client, { firstMicros }] of this.clients.entries()) {
      if (spreadMicros === 0) this.ask(simulator, client)
      else simulator.wakeAt(firstMicros, client)
    }
  }

  woken(simulator: Simulator, client: number): void {
    this.ask(simulator, client)
  }

  replied(simulator: Simulator, client: number, { outcome }: Reply): void {
    const state = this.clients[client] as ClientState
    if (state.answered) return
    state.answered = true
    if (outcome.kind === 'done') this.onLatency?.(simulator.nowMicros - state.firstMicros)
    this.onAnswer?.()
  }

  /** How long each client has waited so far for a node that could reply. */
  *waits(simulator: Simulator): Generator<Micros, void> {
    const nodes = simulator.correct()
    for (const { answered, node, firstMicros } of this.clients) {
      if (!answered && nodes.has(node) && firstMicros <= simulator.nowMicros)
        yield simulator.nowMicros - firstMicros
    }
  }

  /** Whether a client still waits for a reply from one of these nodes. */
  waitsFor(nodes: ReadonlyMap<NodeId, unknown>): boolean {
    return this.clients.some(({ answered, node }) => !answered && nodes.has(node))
  }

  private ask(simulator: Simulator, client: number): void {
    const state = this.clients[client] as ClientState
    if (state.answered) return
    simulator.request(client, state.node, this.propose(state.value), { client, sequence: 1 })
    simulator.wakeAt(simulator.nowMicros + this.settings.timeoutMicros, client)
  }

  private drawValues(random: Random): string[] {
    const { clients, values } = this.settings
    const own = Array.from({ length: clients }, (_, client) =>
      values ? random.pick(values) : `value ${client}`,
    )
    return random.bernoulli(unanimousShare) ? own.fill(own[0] as string) : own
  }
}
