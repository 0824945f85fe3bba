/** Functions that change a state in place. What one returns goes to its caller. */
export type Commands<State> = {
  // biome-ignore lint/suspicious/noExplicitAny: each command has its own arguments, which `Runners` keeps.
  readonly [name: string]: (state: State, ...operands: any[]) => unknown
}

/**
 * A user-defined state machine. Every replica runs the same commands in the same order, so a command may
 * depend on nothing but its state and its arguments: no clock, no random numbers, no I/O.
 *
 * State, arguments and results are plain data: what JSON holds, and Map, Set, Date, bigint and typed
 * arrays.
 */
export interface Machine<State extends object, UserCommands extends Commands<State>> {
  /** The state before the first command. */
  readonly state: State
  readonly commands: UserCommands & Commands<State>
}

/** The commands of a machine as its program calls them: without the state, and with a promise of the result. */
export type Runners<UserCommands> = {
  readonly [Name in keyof UserCommands]: UserCommands[Name] extends (
    state: never,
    ...operands: infer Operands
  ) => infer Result
    ? (...operands: Operands) => Promise<Result>
    : never
}

/** A command has run, and has thrown. What it changed before that stays changed, on every replica. */
export class CommandError extends Error {
  override readonly name = 'CommandError'
}
