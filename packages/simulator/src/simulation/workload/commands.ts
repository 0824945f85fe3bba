import { toHex } from '@quorate/primitives/hex'
import type { Random } from '@quorate/primitives/random'
import { HistoryRecorder } from '@quorate/properties/history'
import {
  type CompiledModel,
  compiledModelOf,
} from '@quorate/properties/specification/command-model'
import { kindOfCommand, OwnCommands } from '@quorate/properties/specification/own-commands'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { type LastRequest, Waits } from '@quorate/properties/waits'
import type {
  ClientContext,
  Micros,
  NodeId,
  Outcome,
  Protocol,
  Reply,
  RequestId,
} from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Simulator, Workload } from '../simulator.ts'
import { Answers } from './answers.ts'
import { type CommandName, CommandNames, type Situation } from './command-names.ts'
import { MatchingAnswers } from './matching-answers.ts'

export interface CommandSettings {
  readonly clients: number
  /** The mean pause between a result and the next request. */
  readonly thinkMicros: Micros
}

const timeoutMicros = 2_000_000
/** A client that retries can afford to do so sooner. */
const retryMicros = 500_000
const maxRefusals = 5
const backoffMicros = 50_000
/** The probability that a client sends its next request to another node. */
const switchShare = 0.3

/** A request that has no result yet. */
export interface Pending {
  readonly sequence: number
  readonly command: unknown
  readonly calledMicros: Micros
  readonly firstNode: NodeId
  /** Its number in the history, if there is a model. */
  readonly operation: number | undefined
  readonly answers: MatchingAnswers
}

export interface ClientState {
  readonly client: number
  sequence: number
  node: NodeId
  /** The stream of its random choices, if it does not share that of the workload. */
  random: Random | undefined
  /** The request that the client waits for. */
  current: Pending | undefined
  /** Its latest request, even if that has ended. */
  last: Pending | undefined
  /** The command that it must send next, if the previous request has decided that. */
  next: unknown
  /** The last command that it has finished, with or without a result. */
  finished: Situation['finished']
  /** How often the command in `next` was refused. */
  refusals: number
  /** By sequence number. A request that the client has given up stays here, since its reply still tells the checker something. */
  readonly pending: Map<number, Pending>
}

/** Clients that send a protocol's own commands, each one at a time: see docs/reference/protocol-definition.md. */
export class CommandWorkload implements Workload {
  /** Undefined if the protocol declares no model. */
  readonly model: CompiledModel | undefined
  readonly history = new HistoryRecorder<string, string>()
  readonly answers = new Answers()
  readonly sentKinds = new Set<string>()
  /** For each client, the results since `markProgress`. */
  readonly completedSinceMark: number[]
  /** How long each client goes without a result. */
  readonly unanswered: Waits
  givenUp = 0
  /** Once it is set, clients only finish what they have begun. */
  isStopping = false
  onLatency: ((micros: Micros, isGivenUp?: boolean) => void) | undefined = undefined
  /** Called with each result. */
  onResult: (() => void) | undefined = undefined
  readonly #protocol: Protocol
  readonly #settings: CommandSettings
  readonly #commands: OwnCommands
  readonly #clients: ClientState[]
  protected readonly retries: boolean
  protected readonly names: CommandNames
  /** The name of each request's command, if the simulator keeps a journal. */
  readonly #sent = new Map<string, CommandName>()

  constructor(protocol: Protocol, settings: CommandSettings) {
    this.#protocol = protocol
    this.#settings = settings
    this.#commands = new OwnCommands(protocol)
    this.retries = this.#commands.retries
    this.names = new CommandNames(protocol)
    this.model = protocol.model && compiledModelOf(protocol)
    this.#clients = Array.from({ length: settings.clients }, (_, client) => ({
      client,
      sequence: 0,
      node: 0,
      random: undefined,
      current: undefined,
      last: undefined,
      next: undefined,
      finished: undefined,
      refusals: 0,
      pending: new Map(),
    }))
    this.unanswered = new Waits(settings.clients)
    this.completedSinceMark = this.#clients.map(() => 0)
  }

  start(simulator: Simulator): void {
    for (const state of this.#clients) {
      state.node = state.client % simulator.options.nodes
      this.pause(simulator, state, this.#settings.thinkMicros)
    }
  }

  woken(simulator: Simulator, client: number): void {
    const state = this.stateOf(client)
    const { current } = state
    if (!current) return this.beginNext(simulator, state)
    state.node = randomOf(simulator, state).below(simulator.options.nodes)
    if (this.retries) return this.send(simulator, state, current)
    this.giveUp(simulator, state, current)
  }

  replied(simulator: Simulator, client: number, { request, outcome }: Reply, from: NodeId): void {
    const state = this.stateOf(client)
    const pending = state.pending.get(request.sequence)
    if (!pending || request.client !== client) return
    // Without a rule that protects clients, the model checker ignores a Byzantine node's replies too.
    if (!this.#protocol.clients && simulator.options.byzantine.has(from)) return
    if (!pending.answers.note(from, outcome)) return
    if (outcome.kind === 'done') this.#complete(simulator, state, pending, outcome.result, from)
    else this.#refuse(simulator, state, pending, outcome)
  }

  markProgress(): void {
    this.completedSinceMark.fill(0)
  }

  /** How long each outstanding request has waited so far. */
  *waits({ nowMicros }: Simulator): Generator<Micros, void> {
    for (const { current } of this.#clients) if (current) yield nowMicros - current.calledMicros
  }

  /** Whether the model itself makes the client's latest command wait, as an empty blocking queue does. */
  mustWait(client: number): boolean {
    const { last } = this.stateOf(client)
    return Boolean(last && this.model?.makesWait(last.command, client, this.history.history()))
  }

  /** A quick guess at `mustWait`. */
  seemsToWait(client: number): boolean {
    const { last } = this.stateOf(client)
    return Boolean(last && this.model?.seemsToWait(last.command, client, this.history.history()))
  }

  lastRequestOf(client: number): LastRequest | undefined {
    const { last } = this.stateOf(client)
    if (!last) return undefined
    const { sequence, command, calledMicros, firstNode } = last
    const node = this.#protocol.clients?.asks === 'all' ? undefined : firstNode
    return { request: { client, sequence }, command: plainValueWords(command), calledMicros, node }
  }

  /** The name of a request's command. Undefined unless the simulator keeps a journal. */
  nameOf({ client, sequence }: RequestId): CommandName | undefined {
    return this.#sent.get(`${client} ${sequence}`)
  }

  protected stateOf(client: number): ClientState {
    return this.#clients[client] as ClientState
  }

  /** Begins the request that follows from the previous one, or else a drawn one. */
  protected beginNext(simulator: Simulator, state: ClientState): void {
    const { next } = state
    if (next === undefined && this.isStopping) return
    this.begin(simulator, state, next ?? this.#commands.draw(this.#contextOf(simulator, state)))
  }

  /** @param name the command's name, if it is known already */
  protected begin(
    simulator: Simulator,
    state: ClientState,
    command: unknown,
    name?: CommandName,
  ): void {
    const { client } = state
    const { nowMicros, options } = simulator
    if (simulator.journal)
      this.#sent.set(
        `${client} ${state.sequence + 1}`,
        name ?? this.names.nameOf(command, this.situationOf(simulator, state)),
      )
    state.next = undefined
    state.sequence += 1
    state.node = this.#serverFor(simulator, state, command)
    state.current = {
      sequence: state.sequence,
      command,
      calledMicros: nowMicros,
      firstNode: state.node,
      operation: this.model && this.history.call(client, nowMicros, this.model.commandKey(command)),
      answers: new MatchingAnswers(this.#protocol.clients?.matchingReplies(options.nodes) ?? 1),
    }
    state.last = state.current
    state.pending.set(state.sequence, state.current)
    this.sentKinds.add(kindOfCommand(command))
    this.unanswered.begin(client, nowMicros)
    this.send(simulator, state, state.current)
  }

  /** Keeps the node if it has a role that takes the command, and otherwise draws one that has. */
  #serverFor(simulator: Simulator, state: ClientState, command: unknown): NodeId {
    const { node } = state
    const servers = simulator.serversOf(command)
    return !servers || servers.includes(node) ? node : randomOf(simulator, state).pick(servers)
  }

  protected send(
    simulator: Simulator,
    state: ClientState,
    { command, sequence, answers }: Pending,
  ): void {
    state.node = this.#serverFor(simulator, state, command)
    const { client, node } = state
    const asksAll = this.#protocol.clients?.asks === 'all' || answers.hasAny
    for (const to of asksAll
      ? (simulator.serversOf(command) ?? simulator.hosts.map(({ self }) => self))
      : [node])
      simulator.request(client, to, command, { client, sequence })
    simulator.wakeAt(simulator.nowMicros + (this.retries ? retryMicros : timeoutMicros), client)
  }

  #complete(
    simulator: Simulator,
    state: ClientState,
    pending: Pending,
    result: Uint8Array,
    from: NodeId,
  ) {
    const { client } = state
    const { nowMicros } = simulator
    const random = randomOf(simulator, state)
    state.pending.delete(pending.sequence)
    if (pending.operation !== undefined) {
      this.history.return(pending.operation, nowMicros, toHex(result))
      this.answers.note(client, pending.calledMicros, from, simulator.moment().event)
    }
    this.completedSinceMark[client] = (this.completedSinceMark[client] as number) + 1
    this.unanswered.end(client, nowMicros)
    this.onResult?.()
    if (pending !== state.current) return
    this.onLatency?.(nowMicros - pending.calledMicros)
    if (random.bernoulli(switchShare)) state.node = random.below(simulator.options.nodes)
    this.#goOn(simulator, state, pending, result)
  }

  #refuse(
    simulator: Simulator,
    state: ClientState,
    pending: Pending,
    { leader }: Extract<Outcome, { kind: 'refused' }>,
  ): void {
    const { retries } = this
    // Another attempt under the same id may still take effect.
    if (!retries) {
      state.pending.delete(pending.sequence)
      if (pending.operation !== undefined) this.history.refuse(pending.operation)
    }
    if (pending !== state.current) return
    const isServer =
      leader !== undefined && (simulator.serversOf(pending.command)?.includes(leader) ?? true)
    const isRedirected = isServer && leader !== state.node
    state.node = isRedirected ? leader : randomOf(simulator, state).below(simulator.options.nodes)
    state.refusals += 1
    if (retries) {
      if (isRedirected) this.send(simulator, state, pending)
      else this.pause(simulator, state, backoffMicros)
    } else if (state.refusals >= maxRefusals) this.giveUp(simulator, state, pending)
    else {
      state.current = undefined
      state.next = pending.command
      this.pause(simulator, state, isRedirected ? 0 : backoffMicros)
    }
  }

  protected giveUp(simulator: Simulator, state: ClientState, pending: Pending): void {
    this.givenUp += 1
    this.onLatency?.(simulator.nowMicros - pending.calledMicros, true)
    this.#goOn(simulator, state, pending, undefined)
  }

  #goOn(
    simulator: Simulator,
    state: ClientState,
    { command }: Pending,
    result: Uint8Array | undefined,
  ) {
    state.current = undefined
    state.refusals = 0
    state.finished = { command, result }
    state.next = this.#commands.after(this.#contextOf(simulator, state), command, result)
    this.pause(simulator, state, this.#settings.thinkMicros)
  }

  protected situationOf(simulator: Simulator, state: ClientState): Situation {
    const { finished, refusals, next } = state
    const refused = refusals > 0 ? next : undefined
    return { context: this.#contextOf(simulator, state), finished, refused }
  }

  #contextOf(simulator: Simulator, state: ClientState): ClientContext {
    const { client, sequence } = state
    const nodes = simulator.hosts.map(({ self }) => self)
    const roles = rolesOfNodes(this.#protocol, nodes.length)
    return { client, sequence: sequence + 1, nodes, roles, random: randomOf(simulator, state) }
  }

  /** The pause varies around its mean, so that clients overlap in many ways. */
  protected pause(simulator: Simulator, state: ClientState, meanMicros: Micros): void {
    const micros = Math.round(randomOf(simulator, state).uniform(0, 2 * meanMicros))
    simulator.wakeAt(simulator.nowMicros + Math.max(1, micros), state.client)
  }
}

function randomOf(simulator: Simulator, { random }: ClientState): Random {
  return random ?? simulator.workloadRandom
}
