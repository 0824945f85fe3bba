import { inspect } from 'node:util'
import { crc32 } from 'node:zlib'
import { joinPieces, withoutPauses } from '@quorate/core/machines/pieces'
import { decodeValue, decoding } from '../values/decode.ts'
import { encodeValue } from '../values/encode.ts'
import { CommandContext, runAsCommand, type Stamp } from './current-command.ts'
import {
  contentOf,
  type Entry,
  mayChangeWholeState,
  type Outcome,
  packOutcome,
  unpack,
} from './formats.ts'
import { History } from './history.ts'
import { ReducerDetector } from './reducer-detector.ts'
import { type StateReader, StateReaders } from './state-readers.ts'
import { cancelIndex, StateTransfer } from './state-transfer.ts'
import { migrating, type Version } from './versions.ts'

/** What a snapshot or a replacement holds. */
export interface SavedMachine {
  readonly version: number
  readonly state: object
  readonly timeMs?: number
}

type MigrationEntry = Extract<Entry, { kind: 'migrate' }>

/** What happens to a machine, besides its commands. */
export interface MachineObserver {
  /** The state is about to change. */
  leaving?(): void
  migrated?(to: number): void
  transferBegan?(id: string): void
  /** The command with this number has replaced the state. */
  replaced?(commandsRun: number): void
  /** A snapshot has replaced the state. */
  adopted?(): void
  threw?(error: unknown): void
  returnedMuch?(name: string): void
  /** The caller gets this error in place of the result. */
  returnedNotPlain?(error: Error): void
  /** A command has returned a new state instead of changing the state. */
  foundReducer?(warning: string): void
}

/** A result of this size costs each replica milliseconds, and is often a mistake. */
export const largeResultBytes = 100_000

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
  readonly reducers = new ReducerDetector()
  readonly usedCommands = new Set<string>()
  readonly errorPrototypes = new Map<string, object>()
  /** The state that is on its way through the log. A snapshot now would lose the parts that have arrived. */
  transfer: StateTransfer | undefined
  /** The entry for which `prepare` has begun a migration, or the decoding of a replacement. */
  #prepared: Uint8Array | undefined
  #migration: StateReader<SavedMachine> | undefined
  #replacement: StateReader<unknown> | undefined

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
    this.transfer = undefined
    this.#forgetPrepared()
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
    if (this.#prepared !== command && mayChangeWholeState(command)) {
      this.#prepared = command
      const entry = unpack(command, 1) as Entry
      const to = this.versions.find(({ number }) => entry.kind === 'migrate' && number === entry.to)
      if (to) this.#migration = this.readers.start(this.#migrating(entry as MigrationEntry, to))
      if (entry.kind === 'replace' && this.transfer?.parts.length === entry.parts)
        this.#replacement = this.readers.start(decoding(joinPieces(this.transfer.parts)))
    }
    return this.readers.areDone
  }

  /** @throws Error if this program cannot apply the entry. To stop is better than to go on with another state. */
  apply(command: Uint8Array): Uint8Array {
    // A replay from files has nothing else to do, so it does not defer the entry.
    if (!this.prepare(command)) this.readers.finishNow()
    const entry = unpack(command, 1) as Entry
    const outcome = this.#outcomeOf(entry)
    this.#forgetPrepared()
    const name = entry.kind ?? entry.name
    const packed = this.#packed(outcome, name)
    if (entry.kind === 'begin' || entry.kind === 'part') return packed.bytes
    if (entry.kind !== 'replace') this.transfer?.commandsSince.push(Uint8Array.from(command))
    this.commandsRun += 1
    this.history.add(name, packed.hash)
    return packed.bytes
  }

  #forgetPrepared(): void {
    this.#prepared = undefined
    this.#migration = undefined
    this.#replacement = undefined
  }

  #outcomeOf(entry: Entry): Outcome {
    if (entry.kind === 'migrate') return this.#migrate(entry)
    if (entry.kind !== undefined) return this.#transferStep(entry)
    if (this.commandsRun === 0) {
      const first = this.#versionNumbered(entry.first ?? 1)
      this.#become(first, decodeValue(first.initialState) as object)
    }
    const { number, commands } = this.version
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
    const check = this.reducers.watch(this.version, entry, this)
    const context = new CommandContext(entry, this.timeMs)
    let result: unknown
    try {
      result = runAsCommand(context, () => command(this.state, ...entry.arguments))
    } catch (error) {
      this.observer.threw?.(error)
      return this.#thrown(error)
    } finally {
      this.timeMs = context.latestTimeMs
    }
    const warning = check && isPlainData(result) ? check(result) : undefined
    if (warning !== undefined) this.observer.foundReducer?.(warning)
    return { result }
  }

  #transferStep(entry: Extract<Entry, { id: string }>): Outcome {
    const transfer = entry.kind === 'begin' ? new StateTransfer(entry.id) : this.transfer
    if (
      transfer?.id !== entry.id ||
      (entry.kind === 'replace' && transfer.parts.length !== entry.parts)
    )
      return {
        refused: "'keepThisState' was not done: another call came in between, or it took too long",
      }
    const isCancelled = entry.kind === 'part' && entry.index === cancelIndex
    this.transfer = entry.kind === 'replace' || isCancelled ? undefined : transfer
    if (entry.kind === 'begin') this.observer.transferBegan?.(entry.id)
    else if (entry.kind === 'replace') this.#replace(transfer)
    else if (!isCancelled) transfer.parts[entry.index] = entry.bytes
    return { result: undefined }
  }

  #replace({ parts, commandsSince }: StateTransfer): void {
    const decoded = this.#replacement?.finishing() ?? decoding(joinPieces(parts))
    this.#load(withoutPauses(decoded) as SavedMachine)
    for (const command of commandsSince) this.#outcomeOf(unpack(command, 1) as Entry)
    this.observer.replaced?.(this.commandsRun + 1)
  }

  #migrate(entry: MigrationEntry): Outcome {
    const { from, to } = entry
    if (this.version.number !== from) return { refused: `the machine is not at version ${from}` }
    const version = this.#versionNumbered(to)
    try {
      const steps = this.#migration?.finishing() ?? this.#migrating(entry, version)
      this.#load(withoutPauses(steps))
    } catch (cause) {
      // Release 0.5 went on with the old version, so a replay of its entries must do that too.
      if (entry.seed === undefined) return this.#thrown(cause)
      // Commands of the old version would follow, and a replay with a corrected migration would lose them.
      throw new Error(
        `the cluster has switched to version ${to}, but this release's migration fails. Correct it, and start this replica again: ${(cause as Error)?.message}`,
        { cause },
      )
    }
    this.observer.migrated?.(to)
    return { result: undefined }
  }

  *#migrating(stamp: Stamp, to: Version): Generator<void, SavedMachine> {
    const context = new CommandContext(stamp, this.timeMs)
    const state = yield* migrating(this.state, to, context)
    return { version: to.number, state, timeMs: context.latestTimeMs }
  }

  #load({ version, state, timeMs = 0 }: SavedMachine): void {
    this.#become(this.#versionNumbered(version), state)
    this.timeMs = timeMs
  }

  #become(version: Version, state: object): void {
    this.version = version
    this.state = state
    this.needsPrevious ||= version !== this.newest
  }

  #versionNumbered(number: number): Version {
    const found = this.versions.find((version) => version.number === number)
    if (found) return found
    const remedy =
      number > this.newest.number
        ? 'run the release that has it'
        : "keep it as the machine's 'previous'"
    throw new Error(
      `the data is of version ${number} of the machine, which this program lacks: ${remedy}`,
    )
  }

  #thrown(error: unknown): Outcome {
    if (!(error instanceof Error))
      return {
        thrown: error instanceof Object || Object(error) !== error ? String(error) : inspect(error),
      }
    const type = error.constructor.name
    this.errorPrototypes.set(type, Object.getPrototypeOf(error))
    const fields = Object.entries(error).filter(([, value]) => isPlainData(value))
    return {
      thrown: error.message,
      type,
      fields: { name: error.name, ...Object.fromEntries(fields) },
    }
  }

  /** Only the fact of an error is hashed: its message and class differ between versions of Node.js, and with a minifier. */
  #packed(outcome: Outcome, name: string): { bytes: Uint8Array; hash: number } {
    try {
      const packed = packOutcome(outcome, name)
      const content = contentOf(packed)
      if (content.length > largeResultBytes) this.observer.returnedMuch?.(name)
      const hash = 'result' in outcome ? crc32(content) : 0
      return { bytes: packed, hash }
    } catch (error) {
      this.observer.returnedNotPlain?.(error as Error)
      return this.#packed({ thrown: (error as Error).message }, name)
    }
  }
}

function isPlainData(value: unknown): boolean {
  try {
    return encodeValue(value, '') !== undefined
  } catch {
    return false
  }
}
