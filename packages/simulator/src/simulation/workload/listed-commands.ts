import { Random } from '@quorate/primitives/random'
import type { Micros, NodeId, Protocol } from '@quorate/protocol-api'
import type { Simulator } from '../simulator.ts'
import type { CommandName } from './command-names.ts'
import {
  type ClientState,
  type CommandSettings,
  CommandWorkload,
  type Pending,
} from './commands.ts'

/** What a client sends, to which node, and at what time at the earliest. */
export interface ListedCommand {
  readonly client: number
  readonly to: NodeId
  /** With `retry`, the client repeats its open request. With `drawn`, it draws all further commands itself. */
  readonly command: CommandName | 'retry' | 'drawn'
  readonly atMicros: Micros
}

/** A client that waits for its next listed command checks this often whether the clients must stop. */
const pollMicros = 1_000_000

/**
 * Clients that begin only the commands that a scenario lists. So the removal of a fault or of a command does not change
 * the other commands.
 *
 * They still keep the rules of the protocol's clients: they have one request open at a time, they retry, and they send
 * what `nextCommand` demands, listed or not. Liveness can therefore be demanded of such a run.
 */
export class ListedCommandWorkload extends CommandWorkload {
  /** A client that has nothing to send needs no result. */
  readonly mayRest = true
  /** By client: what it has yet to send, the last first. */
  readonly #lists: ListedCommand[][]
  /** The clients that draw their commands from now on. */
  readonly #drawing = new Set<number>()

  constructor(protocol: Protocol, settings: CommandSettings, listed: readonly ListedCommand[]) {
    super(protocol, settings)
    const inOrder = listed.toSorted((left, right) => left.atMicros - right.atMicros)
    this.#lists = Array.from({ length: settings.clients }, (_, client) =>
      inOrder.filter((one) => one.client === client).reverse(),
    )
  }

  protected override pause(simulator: Simulator, state: ClientState, meanMicros: Micros): void {
    const { client, current, next } = state
    const { nowMicros } = simulator
    if (this.#drawing.has(client)) return super.pause(simulator, state, meanMicros)
    // A list may leave a client idle, or send it only to nodes that are down. The protocol is to blame for neither.
    if (!current) this.unanswered.cancel(client)
    const listed = current
      ? this.#nextRetry(state, nowMicros + 2 * meanMicros)
      : this.#next(simulator, state)
    if (!listed && (current || next !== undefined)) return super.pause(simulator, state, meanMicros)
    // Without a listed command, the wake-up only replaces the timeout of the last request.
    const dueMicros = Math.min(listed?.atMicros ?? nowMicros, nowMicros + pollMicros)
    simulator.wakeAt(Math.max(nowMicros + 1, dueMicros), client)
  }

  protected override beginNext(simulator: Simulator, state: ClientState): void {
    if (this.#drawing.has(state.client)) return super.beginNext(simulator, state)
    const listed = this.#next(simulator, state)
    if (!listed) return state.next === undefined ? undefined : super.beginNext(simulator, state)
    if (listed.atMicros > simulator.nowMicros) return this.pause(simulator, state, 0)
    this.#take(state, listed)
    const { command: name } = listed
    if (typeof name !== 'string') {
      const command = this.names.commandOf(name, this.situationOf(simulator, state))
      return this.begin(simulator, state, command, name)
    }
    this.#drawing.add(state.client)
    super.beginNext(simulator, state)
  }

  protected override send(simulator: Simulator, state: ClientState, pending: Pending): void {
    const isRetry = pending.calledMicros < simulator.nowMicros
    const listed = isRetry && this.#nextRetry(state, simulator.nowMicros)
    if (listed) this.#take(state, listed)
    super.send(simulator, state, pending)
  }

  /** The listed command with which an idle client goes on. Those that the client cannot send are dropped. */
  #next(simulator: Simulator, state: ClientState): ListedCommand | undefined {
    const list = this.#lists[state.client] as ListedCommand[]
    if (this.isStopping) return undefined
    for (let listed = list.at(-1); listed; listed = list.at(-1)) {
      const { command } = listed
      if (command === 'drawn') return listed
      if (command !== 'retry') {
        if (this.names.commandOf(command, this.situationOf(simulator, state))) return listed
        // The listed command may become possible after the one that the client must send first.
        if (state.next !== undefined) return undefined
      }
      list.pop()
    }
    return undefined
  }

  #nextRetry({ client }: ClientState, byMicros: Micros): ListedCommand | undefined {
    const listed = this.#lists[client]?.at(-1)
    return listed?.command === 'retry' && listed.atMicros <= byMicros ? listed : undefined
  }

  /** The client's unlisted choices get a new stream, so that they do not depend on what it has sent before. */
  #take(state: ClientState, { client, to, atMicros }: ListedCommand): void {
    this.#lists[client]?.pop()
    state.node = to
    state.random = new Random(atMicros).split(client)
  }
}
