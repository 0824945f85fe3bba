import { fromHex } from '@quorate/primitives/hex'
import { Random } from '@quorate/primitives/random'
import { OwnCommands } from '@quorate/properties/specification/own-commands'
import type { ClientContext, NodeId, Protocol, RequestId, WorldClient } from '@quorate/protocol-api'
import { plainKey } from '@quorate/protocol-api/plain-data/plain-content'
import { argumentOf, type LocalEvent, localEvent, propose } from '../node/local-event.ts'
import type { SharedWorld } from '../node/shared-world.ts'
import type { Histories } from './history.ts'
import { type SentRequest, specificationStateIn } from './specification-history.ts'

/** A request that a client may send. */
export interface EnabledRequest {
  readonly event: LocalEvent
  /** Undefined if any node that serves the command may get it. */
  readonly node: NodeId | undefined
  /** Whether the client gives up on its previous request to send this one. */
  readonly givesUp: boolean
}

/** The lowest client number that follows those of these commands. */
export function firstClientAfter(commands: readonly { readonly request: RequestId }[]): number {
  return commands.reduce((next, { request }) => Math.max(next, request.client + 1), 0)
}

/** The clients of a world that choose their commands. What they have sent and received is part of the history. */
export class ExploredClients {
  /** The clients' numbers. They follow those of the world's `commands`. */
  readonly ids: readonly number[]
  readonly #clients: readonly WorldClient[]
  readonly #commands: OwnCommands
  readonly #world: SharedWorld
  readonly #histories: Histories<unknown>
  /** By history. */
  readonly #enabled: (readonly EnabledRequest[] | undefined)[] = []
  /** By client and sequence number: the requests that do not follow from an earlier one. */
  readonly #alternatives = new Map<string, readonly LocalEvent[]>()

  /** @throws RangeError for a node that the world does not have */
  constructor(
    protocol: Protocol,
    clients: readonly WorldClient[],
    world: SharedWorld,
    histories: Histories<unknown>,
  ) {
    const { node } = clients.find((one) => (one.node ?? 0) >= world.nodes.length) ?? {}
    if (node !== undefined)
      throw new RangeError(`a client of node ${node}: must be 0 to ${world.nodes.length - 1}`)
    const first = firstClientAfter(world.commands)
    this.ids = clients.map((_, i) => first + i)
    this.#clients = clients
    this.#commands = new OwnCommands(protocol)
    this.#world = world
    this.#histories = histories
  }

  /** The requests that may be sent after this history, within the bounds. */
  enabled(history: number): readonly EnabledRequest[] {
    this.#enabled[history] ??= this.#clients.flatMap(({ requests, node }, i) => {
      const client = this.ids[i] as number
      const sent = this.sentBy(client, history)
      if (sent.reduce((sum, { attempts }) => sum + attempts, 0) >= requests) return []
      const last = sent.at(-1)
      const repeated = last && this.#repeated(last)
      const givesUp = last?.results.length === 0
      const followUp = last && this.#followUp(last)
      const others = followUp === undefined ? this.#freeChoices(client, last) : [followUp]
      return [
        ...(repeated === undefined ? [] : [{ event: repeated, node, givesUp: false }]),
        ...(givesUp && this.#commands.retries ? [] : others)
          .filter((event) => event !== repeated)
          .map((event) => ({ event, node, givesUp })),
      ]
    })
    return this.#enabled[history]
  }

  /** What a client sends to a node if it starts nothing new, whatever the bounds. */
  finishing(
    client: number,
    history: number,
    mayGiveUp: boolean,
    node?: NodeId,
  ): LocalEvent | undefined {
    const last = this.sentBy(client, history).at(-1)
    if (!last) return undefined
    const isOver = last.results.length > 0 || (mayGiveUp && !this.#commands.retries)
    const event = (isOver ? this.#followUp(last) : undefined) ?? this.#repeated(last)
    if (event === undefined || node === undefined) return event
    return this.#maySend(client, node, event) ? event : undefined
  }

  /** What a client may send to a node if it goes on with new commands, whatever the bounds. */
  continuing(client: number, node: NodeId, history: number, mayGiveUp: boolean): LocalEvent[] {
    const sent = this.sentBy(client, history)
    const last = sent.at(-1)
    const isOver = !last || last.results.length > 0 || this.#givesUp(sent, mayGiveUp)
    const next = last && (isOver ? this.#followUp(last) : this.#repeated(last))
    const events = next !== undefined ? [next] : isOver ? this.#freeChoices(client, last) : []
    return events.filter((event) => this.#maySend(client, node, event))
  }

  /** A refusal may only mean that another node takes the command, so the client first tries every node. */
  #givesUp(sent: readonly SentRequest[], mayGiveUp: boolean): boolean {
    if (this.#commands.retries || !mayGiveUp) return false
    const { command } = sent.at(-1) as SentRequest
    const isSameRefused = (one: SentRequest) =>
      one.refusals > 0 && plainKey(one.command) === plainKey(command)
    const refusals = sent.length - 1 - sent.findLastIndex((one) => !isSameRefused(one))
    return refusals % this.#world.nodes.length === 0
  }

  #maySend(client: number, node: NodeId, event: LocalEvent): boolean {
    const isOwnNode = this.#clients[this.ids.indexOf(client)]?.node === node
    return isOwnNode || this.#world.serves(node, argumentOf(event))
  }

  /** A client's requests, oldest first. */
  sentBy(client: number, history: number): SentRequest[] {
    const { requests } = specificationStateIn(this.#histories.at(history))
    return requests.filter((one) => one.client === client)
  }

  /** The same command again: under the same id if clients retry, and otherwise only after a refusal. */
  #repeated({ client, sequence, command, results, refusals }: SentRequest): LocalEvent | undefined {
    if (results.length > 0) return undefined
    if (this.#commands.retries) return this.#eventOf(command, { client, sequence })
    return refusals > 0 ? this.#eventOf(command, { client, sequence: sequence + 1 }) : undefined
  }

  #followUp(last: SentRequest): LocalEvent | undefined {
    const context = this.#contextAfter(last.client, last)
    const [result] = last.results.map(fromHex)
    const command = this.#commands.after(context, last.command, result)
    return command === undefined ? undefined : this.#eventOf(command, context)
  }

  #freeChoices(client: number, last: SentRequest | undefined): readonly LocalEvent[] {
    const key = `${client} ${last?.sequence}`
    if (!this.#alternatives.has(key)) {
      const context = this.#contextAfter(client, last)
      const events = this.#commands.alternatives(context).map((one) => this.#eventOf(one, context))
      this.#alternatives.set(key, [...new Set(events)])
    }
    return this.#alternatives.get(key) as readonly LocalEvent[]
  }

  /** A client's choice must depend only on the state, so each request has a random stream of its own. */
  #contextAfter(client: number, last: SentRequest | undefined): ClientContext {
    const sequence = (last?.sequence ?? 0) + 1
    const random = new Random(sequence).split(`client ${client}`)
    const { nodes, roles } = this.#world
    return { client, sequence, nodes, ...(roles && { roles }), random }
  }

  #eventOf(command: unknown, { client, sequence }: Pick<SentRequest, 'client' | 'sequence'>) {
    return localEvent(propose, this.#world.internRequest(command, { client, sequence }))
  }
}
