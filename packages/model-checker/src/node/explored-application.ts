import { equalBytes } from '@quorate/primitives/equal-bytes'
import { mix, mixBytes } from '@quorate/protocol-api/contract/schema'
import type { StateMachine } from '@quorate/protocol-api/contract/state-machine'
import type { Identity } from './value-table.ts'

/**
 * A state machine as data: a snapshot, plus the later commands that may still be undone. The commands are
 * needed because `restore` discards undo information. A machine that never undoes needs only the snapshot.
 */
export interface ApplicationState {
  readonly base: Uint8Array
  readonly commands: readonly Uint8Array[]
}

export const applicationIdentity: Identity<ApplicationState> = {
  hash: ({ base, commands }) => {
    let hash = mix(mixBytes(0, base), commands.length)
    for (const command of commands) hash = mixBytes(hash, command)
    return hash
  },
  equal: (left, right) =>
    equalBytes(left.base, right.base) &&
    left.commands.length === right.commands.length &&
    left.commands.every((command, i) => equalBytes(command, right.commands[i] as Uint8Array)),
}

/** A node's state machine. It is restored lazily, because most steps do not use it. */
export class ExploredApplication implements StateMachine {
  readonly #make: () => StateMachine
  readonly #undoable: boolean
  #state: ApplicationState
  #commands: Uint8Array[] = []
  #machine: StateMachine | undefined = undefined

  /** @param undoable false if no command is ever undone: then only a snapshot is kept */
  constructor(make: () => StateMachine, undoable: boolean) {
    this.#make = make
    this.#undoable = undoable
    this.#state = { base: make().snapshot(), commands: [] }
  }

  load(state: ApplicationState): void {
    this.#state = state
    this.#machine = undefined
  }

  /** Whether a step has used the machine since its state was loaded. */
  get isUsed(): boolean {
    return this.#machine !== undefined
  }

  /** The current state. It is the object that was loaded if no step has used the machine since. */
  save(): ApplicationState {
    if (!this.#machine) return this.#state
    const state = this.#undoable
      ? { base: this.#state.base, commands: this.#commands }
      : { base: this.#machine.snapshot(), commands: [] }
    this.load(state)
    return state
  }

  apply(command: Uint8Array): Uint8Array {
    const result = this.#use().apply(command)
    this.#commands.push(command)
    return result
  }

  query(question: Uint8Array): Uint8Array {
    return this.#use().query(question)
  }

  snapshot(): Uint8Array {
    return this.#use().snapshot()
  }

  restore(snapshot: Uint8Array): void {
    this.#use().restore(snapshot)
    this.#state = { base: snapshot, commands: [] }
    this.#commands = []
  }

  undo(): void {
    this.#use().undo()
    this.#commands.pop()
  }

  forgetUndo(depth: number): void {
    const machine = this.#use()
    machine.forgetUndo(depth)
    if (this.#commands.length <= depth) return
    const kept = depth === 0 ? [] : this.#commands.slice(-depth)
    this.#rebase(this.#commands.slice(0, this.#commands.length - depth))
    this.#commands = kept
  }

  /** Folds the oldest commands into the snapshot, after which they cannot be undone. */
  #rebase(commands: readonly Uint8Array[]): void {
    const older = this.#make()
    older.restore(this.#state.base)
    for (const command of commands) older.apply(command)
    this.#state = { base: older.snapshot(), commands: [] }
  }

  #use(): StateMachine {
    if (this.#machine) return this.#machine
    const machine = this.#make()
    machine.restore(this.#state.base)
    for (const command of this.#state.commands) machine.apply(command)
    this.#machine = machine
    this.#commands = [...this.#state.commands]
    return machine
  }
}
