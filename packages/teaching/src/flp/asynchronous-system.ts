import {
  argumentOf,
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  propose,
  timeout,
} from '@quorate/model-checker/node/local-event'
import type { StepOutcome } from '@quorate/model-checker/node/step-outcome'
import { type SearchSetup, searchSetupOf } from '@quorate/model-checker/setup/search-setup'
import type { Step } from '@quorate/model-checker/world/step'
import { utf8Bytes } from '@quorate/primitives/utf8'
import {
  type AnyNode,
  type AnyNodeClass,
  equalBytes,
  type NodeId,
  type Protocol,
  type Type,
} from '@quorate/protocol-api'
import { Configuration, unarmed } from './configuration.ts'

/**
 * An event in the sense of Fischer, Lynch and Paterson: a process receives a message, or takes a step without
 * one (their null message), which here is a timeout. Equal messages are indistinguishable.
 */
export interface ScheduleEvent {
  readonly node: NodeId
  readonly local: LocalEvent
}

/** Chooses among the outcomes of a randomized step. */
export type Coin = (outcomes: number) => number

/** A protocol that should be deterministic has a step with several outcomes. */
export class RandomisedProtocol extends Error {
  override readonly name = 'RandomisedProtocol'
}

/** The coin of a deterministic protocol. */
export const noCoin: Coin = (outcomes) => {
  throw new RandomisedProtocol(`a step has ${outcomes} outcomes`)
}

/** Thrown if a protocol violates a safety property of consensus. */
export class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation'
  readonly property: 'agreement' | 'validity' | 'assertion'
  /** Each process's proposal, as an index into the values. */
  readonly proposals: readonly number[]
  /** The events that led to it. Callers that rethrow the error prepend their own. */
  schedule: readonly ScheduleEvent[] = []

  constructor(
    property: SafetyViolation['property'],
    message: string,
    { proposals }: Configuration,
  ) {
    super(message)
    this.property = property
    this.proposals = proposals
  }
}

export interface SystemOptions {
  readonly protocol: Protocol
  /** The class to run: the protocol's own, or one of its mutants. */
  readonly nodeClass: AnyNodeClass
  readonly nodes: number
  /** The two values to choose from. */
  readonly values: readonly [string, string]
}

/** The possible results of a draw, one for each side of a coin. */
const draws = [0.25, 0.75]

/**
 * The asynchronous system model: any message may be delivered next, any armed timer may fire next, and
 * nothing else ever happens. It is built on the model checker's nodes, which cache every step.
 */
export class AsynchronousSystem {
  readonly nodes: readonly NodeId[]
  readonly values: readonly [string, string]
  readonly #setup: SearchSetup<AnyNode>
  readonly #valueBytes: readonly Uint8Array[]
  readonly #message: Type<unknown>
  /** @throws RangeError for a protocol that takes no proposals */
  constructor({ protocol, nodeClass, nodes, values }: SystemOptions) {
    const { propose: form } = protocol.requests
    if (!form) throw new RangeError(`${protocol.title} does not decide on proposals`)
    this.values = values
    this.#valueBytes = values.map(utf8Bytes)
    this.#message = nodeClass.schema.message as Type<unknown>
    this.#setup = searchSetupOf({
      protocol,
      nodeClass,
      nodes,
      // For each process in turn, both proposals that it may begin with.
      commands: Array.from({ length: 2 * nodes }, (_, index) => ({
        node: index >> 1,
        command: form(this.#valueBytes[index % 2] as Uint8Array),
        request: { client: index >> 1, sequence: 1 },
      })),
      positions: 'counted',
      draws,
    })
    this.nodes = this.#setup.world.nodes
  }

  get hasTimers(): boolean {
    return this.#setup.world.timers.length > 0
  }

  /** The initial configuration in which process i proposes `values[proposals[i]]`. */
  initial(proposals: readonly number[], coin: Coin): Configuration {
    const { timers } = this.#setup.world
    const configuration = new Configuration(
      proposals,
      [],
      [],
      [],
      this.nodes.map(() => timers.map(() => unarmed)),
      this.nodes.map(() => undefined),
      0,
    )
    for (const node of this.#setup.nodes) {
      const started = node.start()
      configuration.locals.push(started.next)
      this.#enter(configuration, node.self, started)
    }
    for (const node of this.nodes) {
      const index = 2 * node + (proposals[node] as number)
      this.#step(configuration, { node, local: localEvent(propose, index) }, coin)
    }
    return configuration
  }

  /** The recipient and the sender of a message. */
  to(message: number): NodeId {
    return this.#setup.world.envelopes.to(message)
  }

  from(message: number): NodeId {
    return this.#setup.world.envelopes.from(message)
  }

  receipt(message: number): ScheduleEvent {
    return { node: this.to(message), local: localEvent(deliver, message) }
  }

  /** The armed timer of a process that has waited longest, as an event; undefined where none is armed. */
  oldestTimer(configuration: Configuration, node: NodeId): ScheduleEvent | undefined {
    const armedAt = configuration.armedAt[node] as number[]
    let oldest = unarmed
    for (let timer = 0; timer < armedAt.length; timer += 1) {
      const at = armedAt[timer] as number
      if (at === unarmed) continue
      if (oldest === unarmed || at < (armedAt[oldest] as number)) oldest = timer
    }
    return oldest === unarmed ? undefined : { node, local: localEvent(timeout, oldest) }
  }

  /** The message that has waited longest for a process, as an event; undefined where none waits. */
  oldestMessage(configuration: Configuration, node: NodeId): ScheduleEvent | undefined {
    const message = configuration.messages.find((waiting) => this.to(waiting) === node)
    return message === undefined ? undefined : this.receipt(message)
  }

  isReceipt({ local }: ScheduleEvent): boolean {
    return kindOf(local) === 'deliver'
  }

  /** The step at which the message of an event was sent, or its timer armed. */
  since(configuration: Configuration, { node, local }: ScheduleEvent): number {
    const argument = argumentOf(local)
    if (kindOf(local) === 'timeout') return configuration.armedAt[node]?.[argument] as number
    return configuration.sentAt[configuration.messages.indexOf(argument)] as number
  }

  isApplicable(configuration: Configuration, { node, local }: ScheduleEvent): boolean {
    const argument = argumentOf(local)
    if (kindOf(local) === 'timeout') return configuration.armedAt[node]?.[argument] !== unarmed
    return configuration.messages.includes(argument)
  }

  /**
   * Takes a step. If it is randomized, `coin` chooses the outcome.
   * @throws SafetyViolation if the protocol violates safety
   */
  take(configuration: Configuration, event: ScheduleEvent, coin: Coin): void {
    configuration.steps += 1
    const argument = argumentOf(event.local)
    if (kindOf(event.local) === 'timeout') {
      ;(configuration.armedAt[event.node] as number[])[argument] = unarmed
    } else configuration.remove(argument)
    this.#step(configuration, event, coin)
  }

  /** An event as data that can be printed and replayed. */
  view({ node, local }: ScheduleEvent): Step {
    const { world } = this.#setup
    const argument = argumentOf(local)
    if (kindOf(local) === 'timeout') {
      return { kind: 'timeout', node, timer: world.timers[argument] as string }
    }
    const message = this.#message.view(world.envelopes.message(argument))
    return { kind: 'deliver', from: this.from(argument), to: node, message }
  }

  /** The state of each process, read-only. */
  processes(configuration: Configuration): Map<NodeId, AnyNode> {
    return new Map(
      this.#setup.nodes.map((node) => [
        node.self,
        node.node(configuration.locals[node.self] as number) as AnyNode,
      ]),
    )
  }

  #step(configuration: Configuration, { node, local }: ScheduleEvent, coin: Coin): void {
    const explored = this.#setup.nodes[node]
    const outcomes = explored?.step(configuration.locals[node] as number, local) ?? []
    const index = outcomes.length === 1 ? 0 : coin(outcomes.length)
    const outcome = outcomes[index] as StepOutcome
    if (outcome.thrown !== undefined) {
      throw new SafetyViolation('assertion', `node ${node}: ${outcome.thrown}`, configuration)
    }
    configuration.locals[node] = outcome.next
    this.#enter(configuration, node, outcome)
  }

  /** Records in a configuration what a step has sent, armed and decided. */
  #enter(configuration: Configuration, node: NodeId, outcome: StepOutcome): void {
    const { steps } = configuration
    for (let i = 0; i < outcome.sent.length; i += 1) {
      configuration.messages.push(outcome.sent[i] as number)
      configuration.sentAt.push(steps)
    }
    this.#recordTimers(configuration, node, outcome.next)
    for (const output of outcome.outputs) {
      if (output.kind === 'decided') this.#recordDecision(configuration, node, output.value)
    }
  }

  #recordTimers(configuration: Configuration, node: NodeId, local: number): void {
    const armedAt = configuration.armedAt[node] as number[]
    const armed = this.#setup.nodes[node]?.ownEvents(local) ?? []
    for (let timer = 0; timer < armedAt.length; timer += 1) {
      if (!armed.includes(localEvent(timeout, timer))) armedAt[timer] = unarmed
      else if (armedAt[timer] === unarmed) armedAt[timer] = configuration.steps
    }
  }

  #recordDecision(configuration: Configuration, node: NodeId, value: Uint8Array): void {
    const index = this.#valueBytes.findIndex((known) => equalBytes(known, value))
    if (index < 0) {
      const message = `node ${node} decides a value that nobody proposed`
      throw new SafetyViolation('validity', message, configuration)
    }
    configuration.decisions[node] = index
    const [one, other] = configuration.disagreement ?? []
    if (one === undefined || other === undefined) return
    const [first, second] = [one, other].map(
      (process) => this.values[configuration.decisions[process] as number],
    )
    throw new SafetyViolation(
      'agreement',
      `node ${one} decides ${first}, and node ${other} decides ${second}`,
      configuration,
    )
  }
}
