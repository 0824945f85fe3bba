import { isError, isPromise } from '@quorate/primitives/realms'
import { thrownText } from '@quorate/protocol-api/contract/protocol-error'
import type { History, Operation } from '../history.ts'
import { impossible, type SequentialModel, type Specification } from './model.ts'
import { frozen, PlainDataError, plainCopy, plainText } from './plain-data.ts'
import { namesItsCause } from './wrapped-errors.ts'

/** `step` returns this for a result that is not legal in a state. */
const impossibleResult: unique symbol = Symbol.for('quorate impossible result')

/**
 * A user-defined sequential specification: how an object behaves when it is used by one client at a time.
 * States are plain data, compared by value.
 */
export interface ModelDefinition<State, Command, Result> {
  readonly initial: State
  /**
   * Returns the state after `command` has run in `state`. Returns `impossible` if the command cannot have had this
   * `result` in `state`. If the outcome is unknown, `result` is undefined, and any result is legal. If the function
   * declares a fifth parameter, it also receives the process that called the operation. Use the process, for example,
   * to track who holds a lock.
   *
   * The function must be pure: it must be deterministic, and must not mutate its arguments.
   */
  step(
    state: State,
    command: Command,
    result: Result | undefined,
    impossible: typeof impossibleResult,
    process?: unknown,
  ): State | typeof impossibleResult
  /**
   * Returns the partition that a command belongs to, such as the command's key. The result must be plain data.
   * Operations in different partitions must be independent, and each partition starts in the initial state. Default:
   * one partition.
   */
  partition?(command: Command): unknown
  /** Formats a state for display. */
  describe?(state: State): string
}

/** Thrown for a model that violates its contract, so that no verdict could be trusted. */
export class ModelError extends Error {
  override readonly name = 'ModelError'
}

/**
 * Builds a model from a definition. A check with this model throws ModelError if `step` breaks its contract in one of
 * these ways:
 * - It mutates its state or its command.
 * - It is not deterministic.
 * - It returns a state that is not plain data, such as a Map, a class instance or a function.
 * @param processOf maps a client to the process that `step` receives. Default: the client's number
 */
export function sequentialModel<State, Command, Result>(
  definition: ModelDefinition<State, Command, Result>,
  processOf: (client: number) => unknown = (client) => client,
): SequentialModel<Command, Result> {
  return {
    partition(history) {
      if (definition.partition === undefined) return [{ name: 'history', operations: history }]
      const parts = new Map<string, Operation<Command, Result>[]>()
      for (const operation of history) {
        const name = partOf(definition, operation.command)
        const part = parts.get(name)
        if (part === undefined) parts.set(name, [operation])
        else part.push(operation)
      }
      return [...parts].map(([name, operations]) => ({ name: `part ${name}`, operations }))
    },
    specify: (operations) => new DataStates(definition, operations, processOf),
  }
}

function thrown(error: unknown): string {
  return isError(error) ? `${error.name}: ${thrownText(error)}` : String(error)
}

function partOf<Command>(
  { partition }: Pick<ModelDefinition<unknown, Command, unknown>, 'partition'>,
  command: Command,
): string {
  let part: unknown
  try {
    part = partition?.(command)
  } catch (error) {
    if (namesItsCause(error)) throw error
    throw new ModelError(`partition throws ${thrown(error)}`)
  }
  return asPlain(() => plainText(part, 'what partition returns'))
}

/** Interns states by their canonical text, and runs each step once per state and operation. */
class DataStates<State, Command, Result> implements Specification {
  readonly initial: number
  bytes = 0
  private readonly definition: ModelDefinition<State, Command, Result>
  private readonly operations: History<Command, Result>
  /** By operation: the process that `step` receives; undefined if it does not take one. */
  private readonly processes: readonly unknown[] | undefined
  private readonly states: State[] = []
  private readonly texts: string[] = []
  private readonly numbers = new Map<string, number>()
  private readonly equivalenceClasses = new Map<string, number>()
  /** The next states, by state and operation together. */
  private readonly steps = new Map<number, number>()

  constructor(
    definition: ModelDefinition<State, Command, Result>,
    operations: History<Command, Result>,
    processOf: (client: number) => unknown,
  ) {
    this.definition = definition
    if (definition.step.length > stepWithoutProcess) {
      this.processes = operations.map(({ client }) => processOf(client))
    }
    this.operations = operations.map((operation) => ({
      ...operation,
      command: frozen(operation.command),
      result: frozen(operation.result),
    }))
    this.initial = this.numberOf(definition.initial, 'initial')
  }

  describe(state: number): string {
    const { describe } = this.definition
    if (describe === undefined) return this.texts[state] as string
    try {
      return String(describe(this.states[state] as State))
    } catch (error) {
      throw new ModelError(`for ${this.texts[state]}, describe throws ${thrown(error)}`)
    }
  }

  step(state: number, operation: number): number {
    const both = state * this.operations.length + operation
    const known = this.steps.get(both)
    if (known !== undefined) return known
    const next = this.tried(state, operation)
    this.steps.set(both, next)
    this.bytes += bytesPerStep
    return next
  }

  /** A user-defined model offers nothing but its steps. */
  isPure(): boolean {
    return false
  }

  equivalenceClass(operation: number): number {
    const { command, result } = this.operations[operation] as Operation<Command, Result>
    const process = this.processes?.[operation]
    const text = asPlain(() => plainText([command, result, process], 'an operation'))
    const number = this.equivalenceClasses.get(text) ?? this.equivalenceClasses.size
    this.equivalenceClasses.set(text, number)
    return number
  }

  decide(): undefined {
    return undefined
  }

  beginSearch(): void {}

  take(): void {}

  putBack(): void {}

  isDeadEnd(): boolean {
    return false
  }

  overwrites(): boolean {
    return false
  }

  isUnseen(): boolean {
    return false
  }

  /** Runs the step twice: on a copy, which must stay as it is, and on the state itself. */
  private tried(state: number, operation: number): number {
    const { command } = this.operations[operation] as Operation<Command, Result>
    const what = () => `step with ${asPlain(() => plainText(command, 'command'))}`
    const copy = plainCopy(this.states[state] as State)
    const first = this.run(copy, operation, what)
    if (asPlain(() => plainText(copy, 'the state')) !== this.texts[state]) {
      throw new ModelError(`${what()} changes the state that it is given: it must return a new one`)
    }
    const next =
      first === impossibleResult ? impossible : this.numberOf(first, 'the state after step')
    const again = this.run(this.states[state] as State, operation, what)
    const same =
      again === impossibleResult ? impossible : this.numberOf(again, 'the state after step')
    if (same !== next) {
      throw new ModelError(
        `${what()} is not deterministic: the same state, command and result lead to ${this.named(next)}, and then to ${this.named(same)}`,
      )
    }
    return next
  }

  private run(
    state: State,
    operation: number,
    what: () => string,
  ): State | typeof impossibleResult {
    const { command, result } = this.operations[operation] as Operation<Command, Result>
    let next: State | typeof impossibleResult
    try {
      next =
        this.processes === undefined
          ? this.definition.step(state, command, result, impossibleResult)
          : this.definition.step(
              state,
              command,
              result,
              impossibleResult,
              this.processes[operation],
            )
    } catch (error) {
      if (namesItsCause(error)) throw error
      throw new ModelError(`${what()} throws ${thrown(error)}`)
    }
    if (isPromise(next)) {
      throw new ModelError(
        `${what()} returns a promise: it must return the next state itself, not be async`,
      )
    }
    if (next === undefined) {
      throw new ModelError(
        `${what()} returns undefined: it must return the next state, or impossible`,
      )
    }
    return next
  }

  private named(state: number): string {
    return state === impossible ? 'impossible' : (this.texts[state] as string)
  }

  private numberOf(state: State, path: string): number {
    const text = asPlain(() => plainText(state, path))
    const known = this.numbers.get(text)
    if (known !== undefined) return known
    const number = this.states.push(frozen(plainCopy(state))) - 1
    this.texts.push(text)
    this.numbers.set(text, number)
    this.bytes += bytesPerState + bytesPerCharacter * text.length
    return number
  }
}

/** The arity of a `step` that does not take the process. */
const stepWithoutProcess = 4

/** The approximate size of a state and of a step in bytes. States are stored both as text and as data. */
const bytesPerState = 300
const bytesPerCharacter = 8
const bytesPerStep = 50

function asPlain<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    // Any other error comes from the data itself, such as a proxy.
    throw new ModelError(
      error instanceof PlainDataError ? error.message : `not plain data: ${String(error)}`,
    )
  }
}
