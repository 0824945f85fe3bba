/**
 * What a protocol's author says that it promises: the commands that clients send, a sequential model of their
 * results, monitors and goals. The simulator, the model checker and the deep search all check these.
 */
import type { Random } from '@quorate/primitives/random'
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
  /** The number of the request that the client is about to send, counted from 1. */
  readonly sequence: number
  readonly nodes: readonly NodeId[]
  /** Each node's role, if the protocol declares roles with counts. Read it through `roleOf` and `membersOf`. */
  readonly roles?: readonly string[] | undefined
  /** The only randomness that a client may use. */
  readonly random: Random
}

/** A client's previous request, and what became of it. */
interface PreviousRequest<Command, Result> extends ClientContext {
  readonly command: Command
  /** Undefined if the client has given up without a result. The command may have taken effect all the same. */
  readonly result: Result | undefined
}

/**
 * A sequential model: how the object behaves if only one client uses it at a time. Replies must be linearizable with
 * respect to this model.
 */
export interface CommandModel<State = Unchecked, Command = Unchecked, Result = Unchecked> {
  /** The initial state. It is plain data, which may include arrays, sets, maps and bytes. */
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
  /**
   * Returns the key that a command uses. Each key has a state of its own, which makes long histories faster to check.
   */
  partition?(command: Command): unknown
}

/** Something that has happened at a correct node. */
export interface MonitorEvent {
  readonly node: NodeId
  /** The true time. The clocks of the nodes may differ from it. */
  readonly nowMicros: Micros
  readonly nodes: readonly NodeId[]
  /** Each node's role, if the protocol declares roles with counts. Read it through `roleOf` and `membersOf`. */
  readonly roles?: readonly string[] | undefined
  /** The Byzantine nodes. Monitors do not see their events. */
  readonly byzantine: readonly NodeId[]
}

/** An event that concerns a client's request. */
export interface RequestEvent<Command = Unchecked> extends MonitorEvent {
  readonly client: number
  readonly sequence: number
  readonly command: Command
}

/** Why a property is violated: one sentence, alone or with the nodes involved. Nothing if it still holds. */
type MonitorVerdict =
  | string
  | { readonly message: string; readonly nodes: readonly NodeId[] }
  | undefined
  // biome-ignore lint/suspicious/noConfusingVoidType: a method that only updates the state has no return statement
  | void

/** A state, and the methods that update it in place. They cannot affect the run. */
export interface Observer<State, Command, Result, Returned> {
  /** The initial state (default: an empty object). It is plain data, which may include arrays, sets, maps and bytes. */
  readonly initial?: State
  /** Called when a request has reached a node. It is not called for retries. */
  requested?(state: State, event: RequestEvent<Command>): Returned
  /** Called when a node sends the result of a request. It is not called again if the node repeats the result. */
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
  /**
   * The name of a standard property that this property replaces, because the standard property does not fit the
   * protocol. The standard property is no longer checked.
   */
  readonly replaces?: string
}

/** What the conditions of a goal see. */
export interface GoalView<N extends AnyNode = AnyNode, State = Unchecked> {
  /** The correct nodes that are up. */
  readonly nodes: ReadonlyMap<NodeId, N>
  /** Each node's role, if the protocol declares roles with counts. Read it through `roleOf` and `membersOf`. */
  readonly roles?: readonly string[] | undefined
  /** The goal's own state, as the goal's methods have updated it. */
  readonly state: State
}

/**
 * A liveness property: every state that satisfies `whenever` must be followed by a state that satisfies `eventually`.
 * The property has to hold only after the faults have ended and the clients have stopped starting new requests.
 */
export interface LivenessGoal<
  N extends AnyNode = AnyNode,
  State = Unchecked,
  Command = Unchecked,
  Result = Unchecked,
> extends Observer<State, Command, Result, void> {
  readonly property: string
  /**
   * The name of a standard property that this property replaces, because the standard property does not fit the
   * protocol. The standard property is no longer checked.
   */
  readonly replaces?: string
  /** The condition under which `eventually` must follow. By default, every state satisfies it. */
  whenever?(view: GoalView<N, State>): boolean
  eventually(view: GoalView<N, State>): boolean
  /**
   * If true, `eventually` must become true and then stay true ("eventually always"). By default, it may become false
   * again.
   */
  readonly staysTrue?: boolean
}

/** The members of a declaration that say what clients send, and what they may expect. */
export interface ClientSpecification<Command = Unchecked, Result = Unchecked, State = Unchecked> {
  /**
   * The commands that clients send. Give a list of examples, or a function that draws a command. By default, commands
   * are drawn from the schema.
   */
  readonly commands?: readonly Command[] | ((context: ClientContext) => Command | Literals)
  /**
   * Returns the command that a client sends after its previous request, such as an unlock after a lock. If it returns
   * undefined, the client chooses its next command freely.
   */
  nextCommand?(previous: PreviousRequest<Command, Result>): Command | Literals | undefined
  /**
   * Whether a client retries a request, with the same id, until it gets a result. By default, a client retries only if
   * the protocol declares `clients`, and otherwise gives up.
   */
  readonly retries?: boolean
  /** The schema type in which the results of replies are encoded. Without it, results are plain bytes. */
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
