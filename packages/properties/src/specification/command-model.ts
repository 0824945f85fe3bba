import { fromHex, toHex } from '@quorate/primitives/hex'
import { encode, type Protocol, type Type } from '@quorate/protocol-api'
import type { CommandModel } from '@quorate/protocol-api/contract/specification'
import {
  copyPlainParts,
  copyWithoutAliases,
  plainKey,
} from '@quorate/protocol-api/plain-data/plain-content'
import type { Operation } from '../history.ts'
import {
  decideLinearizability,
  type LinearizabilityLimits,
  type LinearizabilityProgress,
  type LinearizabilityVerdict,
  linearizabilityCheck,
} from '../linearizability/linearizability.ts'
import type { SequentialModel } from '../linearizability/model.ts'
import { sequentialModel } from '../linearizability/sequential-model.ts'
import type { ShortestViolation } from '../linearizability/shortest-violation.ts'
import { type ModelState, ModelStates, type ModelStep } from './model-states.ts'
import { plainValueWords, resultWords } from './request-text.ts'

/** An operation of a client that sends a protocol's own commands. Its command and its result are keys of a `ModelCodec`. */
export type CommandOperation = Operation<string, string>

/** Turns commands and results into texts that are equal only for equal values, and into words. */
export interface ModelCodec {
  commandKey(command: unknown): string
  commandWords(command: unknown): string
  resultKey(result: unknown): string
  resultWords(key: string): string
  clientWords(client: number): string
}

export function compiledModelOf(protocol: Protocol): CompiledModel {
  const { model, node, result: type } = protocol
  return new CompiledModel(model as CommandModel, {
    commandKey: (command) => toHex(encode(node.schema.command as Type<unknown>, command)),
    commandWords: plainValueWords,
    clientWords: (client) => `client ${client}`,
    resultKey: (result) => toHex(type ? encode(type, result) : (result as Uint8Array)),
    resultWords: (hex) => resultWords(protocol, fromHex(hex)),
  })
}

type CommandVerdict = LinearizabilityVerdict<string, string>

/** The result of an operation that stands for "this command has to wait here". No codec gives this key. */
const waits = '(waits)'

/** The limit of each search that decides whether a command has to wait. */
const waitingLimits = (operations: number) => ({ maxStates: 20_000 + 10 * operations })

/** The `model` of a protocol or of a system, in the form that the linearizability checker takes. */
export class CompiledModel {
  /** It keeps all states apart. `check` gives the same verdicts, and is much faster for most sets and maps. */
  readonly sequential: SequentialModel<string, string>
  /** It merges the states that have the same contents. Undefined once the model has told such states apart. */
  #merging: SequentialModel<string, string> | undefined
  readonly #codec: ModelCodec
  readonly #model: CommandModel
  readonly #states = new ModelStates()
  readonly #initial: ModelState
  readonly #commands = new Map<string, unknown>()

  constructor(model: CommandModel, codec: ModelCodec) {
    this.#codec = codec
    this.#model = model
    this.#initial = this.#states.intern(copyWithoutAliases(model.initial))
    this.sequential = this.#sequentialModel(false)
    this.#merging = this.#sequentialModel(true)
  }

  /** The form of a command in a history. */
  commandKey(command: unknown): string {
    const key = this.#codec.commandKey(command)
    this.#commands.set(key, command)
    return key
  }

  /** Checks whether a history is linearizable, and yields its progress every few milliseconds. */
  *check(
    history: readonly CommandOperation[],
    limits?: LinearizabilityLimits,
  ): Generator<LinearizabilityProgress, CommandVerdict, void> {
    if (this.#merging) {
      const found = yield* linearizabilityCheck(history, this.#merging, limits)
      if (this.#holdsWithoutMerging(found)) return found
      this.#merging = undefined
    }
    return yield* linearizabilityCheck(history, this.sequential, limits)
  }

  /** Runs `check` to its end. */
  verdictOn(history: readonly CommandOperation[], limits?: LinearizabilityLimits): CommandVerdict {
    const check = this.check(history, limits)
    let next = check.next()
    while (!next.done) next = check.next()
    return next.value
  }

  /**
   * Whether the model makes a command wait after some linearization of these operations. Pending operations count only
   * if the results cannot be explained without them. Otherwise two clients that wait for a free lock would excuse
   * each other.
   */
  makesWait(command: unknown, client: number, history: readonly CommandOperation[]): boolean {
    const key = this.commandKey(command)
    const all = this.#inPartitionOf(key, history)
    const returned = all.filter((one) => one.return !== undefined)
    const limits = waitingLimits(all.length)
    const ofReturned = this.verdictOn(returned, limits)
    const operations = ofReturned.verdict === 'violated' ? all : returned
    const found = operations === returned ? ofReturned : this.verdictOn(all, limits)
    if (found.verdict === 'violated') return false
    // If the history is too hard, the order of the replies is the best guess.
    const order =
      found.verdict === 'linearizable'
        ? found.orders.flatMap((part) => part.order)
        : inOrderOfReplies(returned)
    if (!this.#step(this.#stateAfter(order), key, client)) return true
    const end = operations.reduce((latest, one) => Math.max(latest, one.return ?? one.call), 0) + 1
    const probe = { client, call: end, return: end, command: key, result: waits }
    const { verdict } = decideLinearizability([...operations, probe], this.sequential, limits)
    return verdict === 'linearizable'
  }

  /** A guess at `makesWait` that needs no search: it takes the order of the replies for the linearization. */
  seemsToWait(command: unknown, client: number, history: readonly CommandOperation[]): boolean {
    const key = this.commandKey(command)
    const order = inOrderOfReplies(this.#inPartitionOf(key, history))
    return !this.#step(this.#stateAfter(order), key, client)
  }

  /**
   * Says which reply is wrong, and what the model would have answered.
   * @param when the words for the time of the operation's call, if there are any
   */
  violationText(found: ShortestViolation<string, string>, when = ''): string {
    const { client, command, result } = found.unplaced
    const { others, expected } = this.#expectation(found)
    const history = others.slice(-maxNamedOperations).map((one) => this.#operationText(one))
    const after =
      history.length === 0
        ? 'in its initial state'
        : `after ${others.length > history.length ? '…, ' : ''}${history.join(', ')}`
    const answer = expected === undefined ? 'makes it wait' : `gives ${this.#resultText(expected)}`
    const wrong = `${this.#codec.clientWords(client)} sent ${this.#commandText(command)}${when} and got ${this.#resultText(result as string)}, which no order of the requests explains`
    return expected === result ? wrong : `${wrong}: ${after}, the model ${answer}`
  }

  /** What the model answers in place of the wrong result. Undefined if it makes the command wait. */
  expectedResult(found: ShortestViolation<string, string>): string | undefined {
    return this.#expectation(found).expected
  }

  /** The same in words. Undefined if that result is only out of order. */
  expectedText(found: ShortestViolation<string, string>): string | undefined {
    const { expected } = this.#expectation(found)
    if (expected === found.unplaced.result) return undefined
    return `the model ${expected === undefined ? 'makes it wait' : `gives ${this.#resultText(expected)}`}`
  }

  /** An operation's request and result in words. */
  wordsOf({ command, result }: CommandOperation): { request: string; result: string | undefined } {
    const request = this.#commandText(command)
    return { request, result: result === undefined ? undefined : this.#resultText(result) }
  }

  /** The operations before the wrong one, in an order that explains them, and the model's result after them. */
  #expectation({ unplaced, longestOrder }: ShortestViolation<string, string>) {
    const { client, command } = unplaced
    const others = longestOrder.filter(
      (one) => one.client !== client || one.call !== unplaced.call || one.command !== command,
    )
    const state = this.#stateAfter(this.#inPartitionOf(command, others))
    return { others, expected: this.#step(state, command, client)?.result }
  }

  #operationText({ client, command, result }: CommandOperation): string {
    const outcome = result === undefined ? '' : ` → ${this.#resultText(result)}`
    return `${this.#codec.clientWords(client)}'s ${this.#commandText(command)}${outcome}`
  }

  #commandText(key: string): string {
    return this.#codec.commandWords(this.#commands.get(key))
  }

  #resultText(key: string): string {
    return this.#codec.resultWords(key)
  }

  #sequentialModel(merges: boolean): SequentialModel<string, string> {
    return sequentialModel<string, string, string>({
      initial: this.#initial.key,
      step: (key, command, result, impossible, client) => {
        const state = this.#states.at(key)
        const next = this.#step(state, command, client as number)
        if (merges) this.#states.noteStep(state, command, client as number, next)
        // An operation without a reply may still be waiting.
        if (!next) return result === undefined || result === waits ? key : impossible
        if (result !== undefined && result !== next.result) return impossible
        return merges ? next.state.representative : next.state.key
      },
      ...(this.#model.partition && { partition: (command) => this.#partitionOf(command) }),
    })
  }

  #holdsWithoutMerging(found: CommandVerdict): boolean {
    if (!this.#states.hasMerged || found.verdict === 'inconclusive') return true
    if (found.verdict === 'linearizable')
      return found.orders.every(({ order }) => this.#explains(order))
    return !this.#states.isMergeVisible((...step) => this.#step(...step))
  }

  /** Whether the model gives the results of these operations, in this order. */
  #explains(order: readonly CommandOperation[]): boolean {
    const states = new Map<string, ModelState>()
    return order.every(({ command, client, result }) => {
      const partition = this.#partitionOf(command)
      const next = this.#step(states.get(partition) ?? this.#initial, command, client)
      if (next) states.set(partition, next.state)
      return result === undefined || result === next?.result
    })
  }

  #partitionOf(command: string): string {
    return this.#model.partition ? plainKey(this.#model.partition(this.#commands.get(command))) : ''
  }

  #inPartitionOf(command: string, operations: readonly CommandOperation[]): CommandOperation[] {
    const partition = this.#partitionOf(command)
    return operations.filter((one) => this.#partitionOf(one.command) === partition)
  }

  /** @param order the operations of one partition */
  #stateAfter(order: readonly CommandOperation[]): ModelState {
    return order.reduce(
      (state, { command, client }) => this.#step(state, command, client)?.state ?? state,
      this.#initial,
    )
  }

  #step({ value }: ModelState, command: string, client: number): ModelStep {
    // The model may put a part of the command into its state, and change it there.
    const given = copyPlainParts(this.#commands.get(command))
    const next = this.#model.step(copyWithoutAliases(value), given, client)
    if (!next) return undefined
    return { state: this.#states.intern(next[0]), result: this.#codec.resultKey(next[1]) }
  }
}

const maxNamedOperations = 2

function inOrderOfReplies(operations: readonly CommandOperation[]): CommandOperation[] {
  return operations
    .filter((one) => one.return !== undefined)
    .sort((one, other) => one.return! - other.return!)
}
