/** Functions that mutate the state. A command's return value is sent to the caller. */
export type Commands<State> = {
  // biome-ignore lint/suspicious/noExplicitAny: each command has its own arguments, which `Runners` preserves.
  readonly [name: string]: (state: State, ...operands: any[]) => unknown
}

/**
 * A user-defined state machine. Every replica runs the same commands in the same order, so a command may
 * depend on nothing but its state, its arguments and `currentCommand()`, which has the time and random numbers.
 *
 * State, arguments and results are plain data: JSON values, and Map, Set, Date, bigint, Buffer and typed
 * arrays, at any depth.
 */
export interface Machine<
  State extends object,
  UserCommands extends Commands<State>,
  PreviousState extends object = object,
> {
  /** The state before the first command. */
  readonly state: State
  readonly commands: UserCommands & Commands<State>
  /** Raise it when a command or the shape of the state changes (default: 1). */
  readonly version?: number
  /** The version before this one. Its commands run until every replica has this version, and replay the old log. */
  readonly previous?: AnyMachine & { readonly state: PreviousState }
  /** Returns this version's state for a copy of the previous version's. Like a command, it must be deterministic. */
  migrate?(previous: NoInfer<PreviousState>): NoInfer<State>
  /**
   * For each command that has changed: how this release calls it until the cluster has switched to this version. The
   * old command takes the `'same arguments'`, or callers `'wait'` for the switch, or the call is converted.
   */
  readonly untilSwitch?: {
    // If a machine is declared in its own variable, TypeScript widens these literals to `string`.
    readonly [name: string]:
      | 'same arguments'
      | 'wait'
      | (string & Record<never, never>)
      | OldCommand
  }
}

/** How a call of a new command is converted to one of the previous version. */
export interface OldCommand {
  /** The old command's name, if it had another. */
  readonly command?: string
  /** Returns the old command's arguments. */
  // biome-ignore lint/suspicious/noExplicitAny: TypeScript infers no command's type while it infers the machine's.
  arguments?(...operands: any[]): readonly unknown[]
  /** Returns the caller's result for that of the old command. */
  // biome-ignore lint/suspicious/noExplicitAny: as above.
  result?(result: any): unknown
}

// biome-ignore lint/suspicious/noExplicitAny: each version has a state of its own type.
export type AnyMachine = Machine<any, Commands<any>, any>

/** The type of `replica.run`: one method per command, which omits the state argument and returns a promise. */
export type Runners<UserCommands> = {
  readonly [Name in keyof UserCommands]: UserCommands[Name] extends (
    state: never,
    ...operands: infer Operands
  ) => infer Result
    ? (...operands: Operands) => Promise<Result>
    : never
}

/**
 * A command threw an error. Any changes that it made before throwing remain, on every replica. Its `cause` is a copy of
 * that error, with its class and its plain properties.
 */
export class CommandError extends Error {
  override readonly name = 'CommandError'

  /** The `code` of the error that the command threw. */
  get code(): unknown {
    return (this.cause as { readonly code?: unknown } | undefined)?.code
  }
}
