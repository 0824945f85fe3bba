import { decodeValue } from '../values/decode.ts'
import { CommandContext, runAsCommand } from './current-command.ts'
import { type Code, CodeChanges } from './fingerprints.ts'
import {
  type CommandEntry,
  type Entry,
  type MigrationEntry,
  type Outcome,
  type SavedMachine,
  type TransferEntry,
  unpack,
} from './formats.ts'
import { History } from './history.ts'
import { NextState } from './next-state.ts'
import { isPlainData, Outcomes, type ResultObserver } from './outcomes.ts'
import { ReducerDetector } from './reducer-detector.ts'
import { StateReaders } from './state-readers.ts'
import { StateTransfer } from './state-transfer.ts'
import { type Version, versionNumbered } from './versions.ts'

/** What happens to a machine, besides its commands. */
export interface MachineObserver extends ResultObserver {
  /** The state is about to change. */
  leaving?(): void
  migrated?(to: number): void
  transferBegan?(id: string): void
  /** The command with this number has replaced the state. */
  replaced?(commandsRun: number): void
  /** A snapshot has replaced the state. */
  adopted?(): void
  threw?(error: unknown): void
  /** A command has returned a new state instead of changing the state. */
  foundReducer?(warning: string): void
}

/** A user's machine as one replica has it: its version and state, and how an entry of the log changes them. */
export class RunningMachine {
  readonly versions: readonly Version[]
  readonly newest: Version
  /** The first command says with which version the machine begins. Until then, `assumeFirst` sets it. */
  version: Version
  state: object
  /** The latest time that a command has read. */
  timeMs = 0
  /** The entries that have changed it, or could have. All replicas count the same. */
  commandsRun = 0
  /** Whether the log or the snapshot has anything of a version before the newest. */
  needsPrevious = false
  observer: MachineObserver = {}
  readonly readers = new StateReaders()
  readonly history = new History()
  changes = new CodeChanges()
  readonly reducers = new ReducerDetector()
  readonly usedCommands = new Set<string>()
  readonly outcomes = new Outcomes()
  /** The state that is on its way through the log. A snapshot now would lose the parts that have arrived. */
  transfer: StateTransfer | undefined
  readonly #next = new NextState(this)

  constructor(versions: readonly Version[]) {
    this.versions = versions
    this.newest = versions.at(-1) as Version
    this.version = this.newest
    this.state = decodeValue(this.newest.initialState) as object
  }

  /** The machine has migrated, and no snapshot has replaced the entries of the earlier version yet. */
  get isLogOutdated(): boolean {
    return this.needsPrevious && this.version === this.newest
  }

  /** What a snapshot must hold. */
  get saved(): SavedMachine {
    const { version, state, timeMs } = this
    return { version: version.number, state, ...(timeMs > 0 && { timeMs }) }
  }

  /** @throws Error if this program lacks the version, which stops the replica */
  adopt(saved: SavedMachine, commandsRun: number): void {
    this.commandsRun = commandsRun
    this.history.startAfter(commandsRun)
    this.changes = new CodeChanges()
    this.transfer = undefined
    this.#next.forget()
    this.needsPrevious = false
    if (commandsRun > 0) this.#load(saved)
    this.observer.adopted?.()
  }

  /** Before the first command: readers get the initial state of the version with which the machine would begin. */
  assumeFirst(version: Version): void {
    if (this.commandsRun > 0 || this.version === version) return
    this.version = version
    this.state = decodeValue(version.initialState) as object
  }

  /** To be called for every entry of the log, also those of the store. */
  countEntries(count: number): void {
    if (this.transfer?.outlasts(count) === false) this.transfer = undefined
  }

  /** Begins the walks that must come before this entry. @returns whether all walks have ended */
  prepare(command: Uint8Array): boolean {
    this.observer.leaving?.()
    this.#next.prepare(command)
    return this.readers.areDone
  }

  /** @throws Error if this program cannot apply the entry. To stop is better than to go on with another state. */
  apply(command: Uint8Array): Uint8Array {
    // A replay from files has nothing else to do, so it does not defer the entry.
    if (!this.prepare(command)) this.readers.finishNow()
    const entry = unpack(command, 1) as Entry
    const outcome = this.#outcomeOf(entry)
    this.#next.forget()
    const name = entry.kind ?? entry.name
    const packed = this.outcomes.pack(outcome, name, this.observer)
    if (entry.kind === 'begin' || entry.kind === 'part') return packed.bytes
    if (entry.kind !== 'replace') this.transfer?.commandsSince.push(Uint8Array.from(command))
    this.commandsRun += 1
    this.history.add(name, packed.hash, entry.kind === undefined ? entry.seed : 0)
    return packed.bytes
  }

  #outcomeOf(entry: Entry): Outcome {
    if (entry.kind === 'migrate') return this.#migrate(entry)
    return entry.kind === undefined ? this.#run(entry) : this.#transferStep(entry)
  }

  #run(entry: CommandEntry): Outcome {
    if (this.commandsRun === 0) {
      const first = versionNumbered(this.versions, entry.first ?? 1)
      this.#become(first, decodeValue(first.initialState) as object)
      this.changes.ran(first.code.initialState, entry.initialFingerprint, 1)
    }
    const { number, commands, code } = this.version
    if ((entry.version ?? 1) < number || number < (entry.minVersion ?? 1))
      return {
        refused: `'${entry.name}' was not done: the machine has changed to version ${number}`,
      }
    const command = commands.get(entry.name)
    if (command === undefined)
      throw new Error(
        `the log has the command '${entry.name}', which this program's machine lacks in version ${number}: run a release that has it there`,
      )
    this.usedCommands.add(entry.name)
    this.changes.ran(code.commands.get(entry.name) as Code, entry.fingerprint, this.commandsRun + 1)
    const check = this.reducers.watch(this.version, entry, this)
    const context = new CommandContext(entry, this.timeMs)
    let result: unknown
    try {
      result = runAsCommand(context, () => command(this.state, ...entry.arguments))
    } catch (error) {
      this.observer.threw?.(error)
      return this.outcomes.ofError(error)
    } finally {
      this.timeMs = context.latestTimeMs
    }
    const warning = check && isPlainData(result) ? check(result) : undefined
    if (warning !== undefined) this.observer.foundReducer?.(warning)
    return { result }
  }

  #transferStep(entry: TransferEntry): Outcome {
    const transfer = entry.kind === 'begin' ? new StateTransfer(entry.id) : this.transfer
    if (!transfer?.accepts(entry))
      return {
        refused: "'keepThisState' was not done: another call came in between, or it took too long",
      }
    this.transfer = transfer.take(entry) ? transfer : undefined
    if (entry.kind === 'begin') this.observer.transferBegan?.(entry.id)
    if (entry.kind === 'replace') this.#replace(transfer)
    return { result: undefined }
  }

  #replace(transfer: StateTransfer): void {
    this.#load(this.#next.received(transfer))
    this.changes = new CodeChanges()
    for (const command of transfer.commandsSince) this.#outcomeOf(unpack(command, 1) as Entry)
    this.observer.replaced?.(this.commandsRun + 1)
  }

  #migrate(entry: MigrationEntry): Outcome {
    const { from, to } = entry
    if (this.version.number !== from) return { refused: `the machine is not at version ${from}` }
    const version = versionNumbered(this.versions, to)
    try {
      this.#load(this.#next.migrated(entry, version))
    } catch (cause) {
      // Release 0.5 went on with the old version, so a replay of its entries must do that too.
      if (entry.seed === undefined) return this.outcomes.ofError(cause)
      // Commands of the old version would follow, and a replay with a corrected migration would lose them.
      throw new Error(
        `the cluster has switched to version ${to}, but this release's migration fails. Correct it, and start this replica again: ${(cause as Error)?.message}`,
        { cause },
      )
    }
    this.changes.ran(version.code.migrate, entry.fingerprint, this.commandsRun + 1)
    this.observer.migrated?.(to)
    return { result: undefined }
  }

  #load({ version, state, timeMs = 0 }: SavedMachine): void {
    this.#become(versionNumbered(this.versions, version), state)
    this.timeMs = timeMs
  }

  #become(version: Version, state: object): void {
    this.version = version
    this.state = state
    this.needsPrevious ||= version !== this.newest
  }
}
