import { fromHex, toHex } from '../../base/hex.ts'
import { encode, type Protocol, type Type } from '../../model/index.ts'
import { copyPlain, plainKey } from '../../model/plain-content.ts'
import type { CommandModel } from '../../model/specification.ts'
import type { Operation } from '../history.ts'
import type { SequentialModel } from '../linearizability/model.ts'
import { sequentialModel } from '../linearizability/sequential-model.ts'
import type { ShortestViolation } from '../linearizability/shortest-violation.ts'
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

/** The `model` of a protocol or of a system, in the form that the linearizability checker takes. */
export class CompiledModel {
  readonly sequential: SequentialModel<string, string>
  readonly #codec: ModelCodec
  readonly #model: CommandModel
  /** The checker compares states by a text, so these are the states behind the texts. */
  readonly #states = new Map<string, unknown>()
  readonly #commands = new Map<string, unknown>()

  constructor(model: CommandModel, codec: ModelCodec) {
    this.#codec = codec
    this.#model = model
    this.sequential = sequentialModel<string, string, string>({
      initial: this.#keyOf(model.initial),
      step: (state, command, result, impossible, client) => {
        const next = this.#step(state, command, client as number)
        // An operation without a reply may still be waiting.
        if (result === undefined) return next?.state ?? state
        return next?.result === result ? next.state : impossible
      },
      ...(model.partition && {
        partition: (command) => plainValueWords(model.partition?.(this.#commands.get(command))),
      }),
    })
  }

  /** The form of a command in a history. */
  commandKey(command: unknown): string {
    const key = this.#codec.commandKey(command)
    this.#commands.set(key, command)
    return key
  }

  /**
   * Whether the model makes a command wait after these operations. They are applied in the order of their replies,
   * and one that has to wait is applied as soon as a later one allows it.
   */
  makesWait(command: unknown, client: number, history: readonly CommandOperation[]): boolean {
    const returned = history.filter((one) => one.return !== undefined)
    let state = this.#keyOf(this.#model.initial)
    const waiting: CommandOperation[] = []
    for (const operation of returned.sort((one, other) => one.return! - other.return!)) {
      waiting.unshift(operation)
      while (waiting[0]) {
        const next = this.#step(state, waiting[0].command, waiting[0].client)
        if (!next) break
        state = next.state
        waiting.shift()
      }
    }
    return this.#step(state, this.commandKey(command), client) === undefined
  }

  /**
   * Says which reply is wrong, and what the model would have answered.
   * @param when the words for the time of the operation's call, if there are any
   */
  violationText({ unplaced, longestOrder }: ShortestViolation<string, string>, when = ''): string {
    const { client, command, result } = unplaced
    const others = longestOrder.filter(
      (one) => one.client !== client || one.call !== unplaced.call || one.command !== command,
    )
    const state = others.reduce(
      (before, one) => this.#step(before, one.command, one.client)?.state ?? before,
      this.#keyOf(this.#model.initial),
    )
    const expected = this.#step(state, command, client)?.result
    const history = others.slice(-maxNamedOperations).map((one) => this.#operationText(one))
    const after =
      history.length === 0
        ? 'in its initial state'
        : `after ${others.length > history.length ? '…, ' : ''}${history.join(', ')}`
    const answer = expected === undefined ? 'makes it wait' : `gives ${this.#resultText(expected)}`
    const wrong = `${this.#codec.clientWords(client)} sent ${this.#commandText(command)}${when} and got ${this.#resultText(result as string)}, which no order of the requests explains`
    return expected === result ? wrong : `${wrong}: ${after}, the model ${answer}`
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

  #step(state: string, command: string, client: number) {
    const copy = copyPlain(this.#states.get(state))
    const next = this.#model.step(copy, this.#commands.get(command), client)
    if (!next) return undefined
    return { state: this.#keyOf(next[0]), result: this.#codec.resultKey(next[1]) }
  }

  #keyOf(state: unknown): string {
    const key = plainKey(state)
    if (!this.#states.has(key)) this.#states.set(key, state)
    return key
  }
}

const maxNamedOperations = 2
