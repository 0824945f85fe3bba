import { equalBytes } from '@quorate/primitives/equal-bytes'
import { decode, encode, list } from '@quorate/protocol-api/contract/schema'
import { bytes } from '@quorate/protocol-api/contract/schema/scalars'
import type { StateMachine } from '@quorate/protocol-api/contract/state-machine'

/** The result of a read of a `CommandList`. */
export const Commands = list(bytes)

/**
 * A state machine whose state is the list of commands that it has run. If any state machine can distinguish
 * two nodes by the commands that they ran, this one can.
 */
export class CommandList implements StateMachine {
  readonly #reads: readonly Uint8Array[]
  #commands: Uint8Array[] = []

  /** @param reads commands that only read, for protocols that order reads through their log */
  constructor(reads: readonly Uint8Array[] = []) {
    this.#reads = reads
  }

  /** Returns the command itself, or all commands for a read. */
  apply(command: Uint8Array): Uint8Array {
    if (this.#reads.some((read) => equalBytes(read, command))) return this.query(command)
    this.#commands.push(command)
    return command
  }

  /** Returns all commands, whatever the query. */
  query(_question: Uint8Array): Uint8Array {
    return this.snapshot()
  }

  snapshot(): Uint8Array {
    return encode(Commands, this.#commands)
  }

  restore(snapshot: Uint8Array): void {
    this.#commands = decode(Commands, snapshot)
  }

  undo(): void {
    if (this.#commands.pop() === undefined) throw new RangeError('no command is left to undo')
  }

  forgetUndo(_depth: number): void {}
}
