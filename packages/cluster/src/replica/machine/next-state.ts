import { withoutPauses } from '@quorate/state-machines/pieces'
import type { Steps } from '../values/steps.ts'
import { CommandContext } from './current-command.ts'
import {
  type Entry,
  type MigrationEntry,
  mayChangeWholeState,
  type SavedMachine,
  unpack,
} from './formats.ts'
import type { StateReader, StateReaders } from './state-readers.ts'
import type { StateTransfer } from './state-transfer.ts'
import { migrating, type Version } from './versions.ts'

/** What the next state is made from. */
interface Source {
  readonly versions: readonly Version[]
  readonly state: object
  readonly timeMs: number
  readonly transfer: StateTransfer | undefined
  readonly readers: StateReaders
}

/**
 * The state that a migration or a transfer puts in the place of the current one. Making it walks a whole state, so it
 * begins in the background, before the machine applies the entry.
 */
export class NextState {
  readonly #source: Source
  #entry: Uint8Array | undefined
  #reader: StateReader<SavedMachine> | undefined

  constructor(source: Source) {
    this.#source = source
  }

  /** Begins the walk that this entry needs, if it needs one. */
  prepare(command: Uint8Array): void {
    if (this.#entry === command || !mayChangeWholeState(command)) return
    this.#entry = command
    const { versions, transfer, readers } = this.#source
    const entry = unpack(command, 1) as Entry
    const to = versions.find(({ number }) => entry.kind === 'migrate' && number === entry.to)
    if (to) this.#reader = readers.start(this.#migrating(entry as MigrationEntry, to))
    if (entry.kind === 'replace' && transfer?.accepts(entry))
      this.#reader = readers.start(transfer.decoding())
  }

  /** @throws what the migration throws, or BadRequestError */
  migrated(entry: MigrationEntry, to: Version): SavedMachine {
    return this.#take() ?? withoutPauses(this.#migrating(entry, to))
  }

  received(transfer: StateTransfer): SavedMachine {
    return this.#take() ?? withoutPauses(transfer.decoding())
  }

  forget(): void {
    this.#entry = undefined
    this.#reader = undefined
  }

  /** It is used once, since a transfer may be followed by a migration that runs again. */
  #take(): SavedMachine | undefined {
    const reader = this.#reader
    this.forget()
    return reader && withoutPauses(reader.finishing())
  }

  *#migrating(entry: MigrationEntry, to: Version): Steps<SavedMachine> {
    const context = new CommandContext(entry, this.#source.timeMs)
    const state = yield* migrating(this.#source.state, to, context)
    return { version: to.number, state, timeMs: context.latestTimeMs }
  }
}
