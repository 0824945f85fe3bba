import type { Protocol } from '@quorate/protocol-api'
import type { Simulator } from '../simulator.ts'
import type { Step } from '../steps/step.ts'
import { parseCommandName } from './command-names.ts'
import { type CommandSettings, CommandWorkload } from './commands.ts'

type Ask = Extract<Step, { readonly kind: 'ask' }>

/**
 * Clients that send a protocol's own commands only when a run's steps say so. They skip a step that would break the
 * rules of the protocol's clients, such as an unlock whose lock was removed. As in the model checker, a client that
 * does not retry may give up at any moment.
 */
export class SteppedCommandWorkload extends CommandWorkload {
  readonly #protocol: Protocol
  readonly #asks: readonly Ask[]
  /** By client: the number that the steps give to its latest request, and the nodes that it has sent it to. */
  readonly #latest = new Map<number, { readonly operation: number; readonly nodes: Set<number> }>()

  constructor(protocol: Protocol, settings: CommandSettings, asks: readonly Ask[]) {
    super(protocol, settings)
    this.#protocol = protocol
    this.#asks = asks
  }

  override start(simulator: Simulator): void {
    for (const ask of this.#asks) simulator.at(ask.sentMicros, () => this.#ask(simulator, ask))
  }

  protected override pause(): void {
    // The steps say when a client goes on.
  }

  protected override send(): void {
    // The steps say when a request is sent, and to which node.
  }

  #ask(simulator: Simulator, ask: Ask): void {
    const { client, operation, to, takesMicros } = ask
    if (this.#latest.get(client)?.operation !== operation) this.#beginAsked(simulator, ask)
    const latest = this.#latest.get(client)
    const { current } = this.stateOf(client)
    if (!current || latest?.operation !== operation) return
    const asksAll = this.#protocol.clients !== undefined
    const maySend = this.retries || latest.nodes.size === 0 || (asksAll && !latest.nodes.has(to))
    if (!maySend || simulator.serversOf(current.command)?.includes(to) === false) return
    latest.nodes.add(to)
    const request = { client, sequence: current.sequence }
    simulator.requestListed(client, to, current.command, request, takesMicros)
  }

  #beginAsked(simulator: Simulator, { client, operation, to, command: text }: Ask): void {
    const state = this.stateOf(client)
    if (state.current && this.retries) return
    if (state.current) this.giveUp(simulator, state, state.current)
    const name = parseCommandName(text, this.#protocol)
    const command = this.names.commandOf(name, this.situationOf(simulator, state))
    if (command === undefined) return
    state.node = to
    this.begin(simulator, state, command, name)
    this.#latest.set(client, { operation, nodes: new Set() })
  }
}
