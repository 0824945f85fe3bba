/** Functions that mutate the state. A command's return value is sent to the caller. */
export type Commands<State> = {
  // biome-ignore lint/suspicious/noExplicitAny: each command has its own arguments, which `Runners` preserves.
  readonly [name: string]: (state: State, ...operands: any[]) => unknown
}

/**
 * A user-defined state machine. Every replica runs the same commands in the same order, so a command may
 * depend on nothing but its state and its arguments: no clock, no random numbers, no I/O.
 *
 * State, arguments and results are plain data: JSON values, and Map, Set, Date, bigint and typed
 * arrays.
 */
export interface Machine<State extends object, UserCommands extends Commands<State>> {
  /** The state before the first command. */
  readonly state: State
  readonly commands: UserCommands & Commands<State>
}

/** The type of `replica.run`: one method per command, which omits the state argument and returns a promise. */
export type Runners<UserCommands> = {
  readonly [Name in keyof UserCommands]: UserCommands[Name] extends (
    state: never,
    ...operands: infer Operands
  ) => infer Result
    ? (...operands: Operands) => Promise<Result>
    : never
}

/** A command threw an error. Any changes that it made before throwing remain, on every replica. */
export class CommandError extends Error {
  override readonly name = 'CommandError'
}
