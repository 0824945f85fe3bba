/**
 * What a protocol's author says that it promises: the commands that clients send, a sequential model of their
 * results, monitors and goals. The simulator, the model checker and the deep search all check these.
 */
import type { Random } from '../base/random.ts'
import type { Micros, NodeId } from './identity.ts'
import type { AnyNode } from './machine.ts'
import type { Output } from './output.ts'
import type { Type } from './schema/index.ts'

/** The default of a type parameter that only `defineProtocol` knows, such as the type of a protocol's commands. */
// biome-ignore lint/suspicious/noExplicitAny: these types are both passed to callbacks and returned by them
export type Unchecked = any

declare const noValue: unique symbol

/**
 * No value has this type. As an alternative in a callback's return type, it stops TypeScript from widening
 * `{ kind: 'read' }` to `{ kind: string }` before it has inferred the protocol's commands.
 */
export type Literals = ('' | { readonly [field: string]: Literals }) & { readonly [noValue]: never }

/** What a client knows when it chooses its next command. */
export interface ClientContext {
  /** The client's number, from 0. */
  readonly client: number
  /** The number of the request that it is about to send, from 1. */
  readonly sequence: number
  readonly nodes: readonly NodeId[]
  /** The only randomness that a client may use. */
  readonly random: Random
}

/** A client's previous request, and what became of it. */
export interface PreviousRequest<Command, Result> extends ClientContext {
  readonly command: Command
  /** Undefined if the client has given up without a result. The command may have taken effect all the same. */
  readonly result: Result | undefined
}

/** How the object behaves if one client uses it at a time. Replies must be linearizable with respect to it. */
export interface CommandModel<State = Unchecked, Command = Unchecked, Result = Unchecked> {
  /** Plain data, which may include arrays, sets, maps and bytes. */
  readonly initial: State
  /**
   * Returns the next state and the command's result, or undefined if the command has to wait in this state.
   * @param state a copy, which the function may change
   */
  step(
    state: State,
    command: Command,
    client: number,
  ): readonly [NoInfer<State>, NoInfer<Result> | Literals] | undefined
  /** The key that a command uses. Each key has a state of its own, which makes long histories faster to check. */
  partition?(command: Command): unknown
}

/** Something that has happened at a correct node. */
export interface MonitorEvent {
  readonly node: NodeId
  /** The true time, which no node's clock need show. */
  readonly nowMicros: Micros
  readonly nodes: readonly NodeId[]
  /** The nodes whose events no monitor sees. */
  readonly byzantine: readonly NodeId[]
}

/** An event that concerns a client's request. */
export interface RequestEvent<Command = Unchecked> extends MonitorEvent {
  readonly client: number
  readonly sequence: number
  readonly command: Command
}

/** Why a property is violated: one sentence, alone or with the nodes involved. Nothing if it still holds. */
export type MonitorVerdict =
  | string
  | { readonly message: string; readonly nodes: readonly NodeId[] }
  | undefined
  // biome-ignore lint/suspicious/noConfusingVoidType: a method that only updates the state has no return statement
  | void

/** A state, and the methods that update it in place. They cannot affect the run. */
export interface Observer<State, Command, Result, Returned> {
  /** Plain data, which may include arrays, sets, maps and bytes (default: an empty object). */
  readonly initial?: State
  /** A request has reached a node. Retries are left out. */
  requested?(state: State, event: RequestEvent<Command>): Returned
  /** A node sends the result of a request. A result that it repeats is left out. */
  replied?(state: State, event: RequestEvent<Command> & { readonly result: Result }): Returned
  refused?(state: State, event: RequestEvent<Command> & { readonly reason: string }): Returned
  output?(state: State, event: MonitorEvent & { readonly output: Output }): Returned
  crashed?(state: State, event: MonitorEvent): Returned
  restarted?(state: State, event: MonitorEvent): Returned
}

/** A safety property with a state of its own. A method reports a violation by returning a sentence. */
export interface Monitor<State = Unchecked, Command = Unchecked, Result = Unchecked>
  extends Observer<State, Command, Result, MonitorVerdict> {
  readonly property: string
  /** A standard property that does not fit the protocol, and is no longer checked. */
  readonly replaces?: string
}

/** What the conditions of a goal see. */
export interface GoalView<N extends AnyNode = AnyNode, State = Unchecked> {
  /** The correct nodes that are up. */
  readonly nodes: ReadonlyMap<NodeId, N>
  /** The goal's own state, which its methods have updated. */
  readonly state: State
}

/**
 * A liveness property. Once the faults are over and the clients start nothing new, a state that satisfies `whenever`
 * is followed by one that satisfies `eventually`.
 */
export interface LivenessGoal<
  N extends AnyNode = AnyNode,
  State = Unchecked,
  Command = Unchecked,
  Result = Unchecked,
> extends Observer<State, Command, Result, void> {
  readonly property: string
  /** A standard property that does not fit the protocol, and is no longer checked. */
  readonly replaces?: string
  /** Default: every state. */
  whenever?(view: GoalView<N, State>): boolean
  eventually(view: GoalView<N, State>): boolean
}

/** The members of a declaration that say what clients send, and what they may expect. */
export interface ClientSpecification<Command = Unchecked, Result = Unchecked, State = Unchecked> {
  /** The commands that clients send: examples, or a function that draws one (default: drawn from the schema). */
  readonly commands?: readonly Command[] | ((context: ClientContext) => Command | Literals)
  /** The command with which a client goes on after a request, such as an unlock. Undefined lets it choose freely. */
  nextCommand?(previous: PreviousRequest<Command, Result>): Command | Literals | undefined
  /** Whether a client repeats a request under the same id until it has a result. By default it gives up instead. */
  readonly retries?: boolean
  /** The type in which the results of replies are encoded. Without it, a result is its bytes. */
  readonly result?: Type<Result>
  readonly model?: CommandModel<State, Command, Result>
}

/** The names of an observer's methods. */
export const observerMethods = [
  'requested',
  'replied',
  'refused',
  'output',
  'crashed',
  'restarted',
] as const satisfies readonly (keyof Monitor)[]

export type ObserverMethod = (typeof observerMethods)[number]
