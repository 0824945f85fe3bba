import { bytes, decode, encode } from '@quorate/protocol-api'
import { EtcdStore, encodeAnswer } from '@quorate/state-machines/etcd'
import { readingSnapshot, type StoreState } from '@quorate/state-machines/etcd/snapshot'
import { PieceReader } from '@quorate/state-machines/pieces'
import type { SnapshotTiming } from '../storage/snapshot-files.ts'
import { DeferredEntries } from './machine/deferred-entries.ts'
import {
  comparisonEntry,
  type Entry,
  machineEntry,
  mayChangeWholeState,
  packing,
  type SavedMachine,
  Settings,
  settingsPieces,
  unpack,
  unpacking,
} from './machine/formats.ts'
import { initialFieldsOf } from './machine/initial-fields.ts'
import { RunningMachine } from './machine/running-machine.ts'
import type { StateReader } from './machine/state-readers.ts'
import { versionsOf } from './machine/versions.ts'
import type { Commands, Machine } from './machine.ts'
import type { SwitchBackups } from './switch-backups.ts'
import { capturing, type Encoder } from './values/encode.ts'
import type { Steps } from './values/steps.ts'

const noBytes = new Uint8Array()
const retrySnapshotMs = 2_000

/** What the running replica tells its store. A store that is only read from files needs none of it. */
export interface StoreCoordinator {
  /** An entry asks for a hash of the state. */
  hashRequested(): void
  /** Every `PendingResult` has its result now, and a snapshot may follow. */
  resultsSettled(): void
  /** Deferred entries have run, outside a step of the node. */
  deferredEntriesRan(): void
  /** A deferred entry could not be run. */
  fail(error: Error): void
  /** False while the state may differ from that of the others. A snapshot would make that permanent, and spread it. */
  readonly maySnapshot: boolean
  /** Whether a majority has another state, or this replica had another one before it started. */
  readonly isStateWrong: boolean
  /** Waits for a comparison of the current state. Resolves to false if that state must not be saved. */
  confirmState(urgency: 'soon', signal?: AbortSignal): Promise<boolean>
}

/** A `migrate` entry that has not run yet, with the keys as they were at its place in the log. */
interface PendingSwitch {
  readonly from: number
  readonly to: number
  readonly revision: number
  readonly keys: Iterable<Uint8Array>
}

/** Combines the MVCC store and a user's state machine into one, with one log and one snapshot. */
export class MachineStore<State extends object> extends EtcdStore implements SnapshotTiming {
  readonly machine: RunningMachine
  readonly deferred: DeferredEntries
  coordinator: StoreCoordinator | undefined
  /** Only a running replica keeps them. */
  switchBackups: SwitchBackups | undefined
  readonly #pendingSwitches = new WeakMap<Uint8Array, PendingSwitch>()
  #retrySnapshotAtMs = 0

  /** @throws BadRequestError */
  constructor(machine: Machine<State, Commands<State>>) {
    super()
    this.machine = new RunningMachine(versionsOf(machine))
    this.deferred = new DeferredEntries(this.machine, {
      isReady: (command) => this.#isReady(command),
      run: (command, revision) => this.#run(command, revision),
      emptied: () => this.coordinator?.resultsSettled(),
      progressed: () => this.coordinator?.deferredEntriesRan(),
      failed: (error) => this.coordinator?.fail(error),
    })
  }

  get commandsRun(): number {
    return this.machine.commandsRun
  }

  override get isUnused(): boolean {
    return super.isUnused && this.commandsRun === 0 && this.deferred.isEmpty
  }

  override prepare(command: Uint8Array): boolean {
    if (command[0] !== machineEntry) return super.prepare(command)
    // The node starts before its coordinator, which must see the whole replay.
    return this.coordinator !== undefined
  }

  override apply(command: Uint8Array): Uint8Array {
    if (command[0] === machineEntry) this.#noteSwitch(command)
    if (command[0] === machineEntry || command[0] === comparisonEntry)
      return this.deferred.apply(command, this.revision)
    this.deferred.countStoreEntry()
    return super.apply(command)
  }

  /** The keys are captured at once, because the store's entries overtake an entry that is deferred. */
  #noteSwitch(command: Uint8Array): void {
    if (!(this.switchBackups && mayChangeWholeState(command))) return
    const entry = unpack(command, 1) as Entry
    if (entry.kind === 'migrate')
      this.#pendingSwitches.set(command, {
        ...entry,
        revision: this.revision,
        keys: super.pieces(),
      })
  }

  /** Called once all earlier entries of the machine have run. */
  #isReady(command: Uint8Array): boolean {
    // Without a coordinator, this is a replay from files, which defers nothing.
    if (command[0] === comparisonEntry || !this.coordinator) return true
    const pending = this.#pendingSwitches.get(command)
    if (pending) {
      this.#pendingSwitches.delete(command)
      this.#backUp(pending)
    }
    return this.machine.prepare(command)
  }

  #backUp({ from, to, revision, keys }: PendingSwitch): void {
    const { version, versions, commandsRun, changes } = this.machine
    // Two leaders may each commit the switch. The second entry has no effect.
    if (version.number !== from) return
    const initialFields = initialFieldsOf(versions)
    const hasChanges = changes.lastRunAt > 0
    const isConfirmed = async () => (await this.coordinator?.confirmState('soon')) === true
    this.switchBackups?.save({
      to,
      revision,
      commandsRun,
      initialFields,
      snapshot: this.#snapshotWith(keys),
      isVouched: async () => !hasChanges || (await isConfirmed()),
      isStateWrong: async () => !(await isConfirmed()) && this.coordinator?.isStateWrong === true,
    })
  }

  #run(command: Uint8Array, revision: number): Uint8Array {
    this.machine.countEntries(1)
    if (command[0] === machineEntry) return encodeAnswer(revision, this.machine.apply(command))
    this.coordinator?.hashRequested()
    return encodeAnswer(revision, noBytes)
  }

  get canSave(): boolean {
    return this.deferred.isEmpty
  }

  get snapshotTiming(): SnapshotTiming['snapshotTiming'] {
    const { isLogOutdated, transfer } = this.machine
    const mayNot = !this.coordinator?.maySnapshot || transfer !== undefined
    if (mayNot || (this.#retrySnapshotAtMs > 0 && performance.now() < this.#retrySnapshotAtMs))
      return 'not now'
    return isLogOutdated ? 'now' : 'when due'
  }

  async approveSnapshot(signal: AbortSignal): Promise<boolean> {
    const isConfirmed = (await this.coordinator?.confirmState('soon', signal)) ?? true
    // After this snapshot, no replay could write a backup that a crash has interrupted.
    await this.switchBackups?.finished()
    return isConfirmed
  }

  logReplaced(): void {
    this.machine.needsPrevious = false
  }

  /** It yields empty chunks while it serializes the state, and then may throw BadRequestError. */
  override pieces(): Generator<Uint8Array, void> {
    if (!this.canSave) throw new Error('the state was saved while commands were deferred')
    return withEmptyChunks(this.#snapshotWith(super.pieces()))
  }

  /** Captures the state now. The steps serialize it, and return the chunks of a snapshot with these keys. */
  #snapshotWith(keys: Iterable<Uint8Array>): Steps<Iterable<Uint8Array>> {
    const { readers, saved, commandsRun } = this.machine
    return this.#serializing(keys, commandsRun, readers.start(capturing(saved, '')))
  }

  *#serializing(
    keys: Iterable<Uint8Array>,
    commandsRun: number,
    reader: StateReader<Encoder>,
  ): Steps<Iterable<Uint8Array>> {
    try {
      yield
      const encoder = yield* reader.finishing()
      // Commands need not wait for the remaining steps.
      const state = yield* packing(yield* encoder.finishing())
      return withState(new PieceReader(keys), commandsRun, state)
    } catch (error) {
      this.#retrySnapshotAtMs = performance.now() + Math.max(retrySnapshotMs, 20 * reader.costMs)
      throw error
    }
  }

  override *restoring(pieces: Iterable<Uint8Array>): Generator<void, () => void> {
    const { store, commandsRun, machine } = yield* readingMachineSnapshot(pieces)
    return () => {
      this.machine.adopt(machine, commandsRun)
      this.deferred.discard()
      this.adopt(store)
    }
  }
}

/** Parses a replica's snapshot, whichever machine has written it. */
export function* readingMachineSnapshot(
  pieces: Iterable<Uint8Array>,
): Steps<{ store: StoreState; commandsRun: number; machine: SavedMachine }> {
  const saved = yield* readingSnapshot(pieces)
  const { store, commandsRun, state } = decode(Settings, saved.settings)
  const found = yield* unpacking(state)
  // Releases up to 0.8 may have written devalue's JSON, which has the state alone.
  const machine =
    state[0] === '['.charCodeAt(0)
      ? { version: 1, state: found as object }
      : (found as SavedMachine)
  return { store: { ...saved, settings: store }, commandsRun, machine }
}

function* withState(
  store: PieceReader,
  commandsRun: number,
  state: Uint8Array,
): Generator<Uint8Array, void> {
  yield Uint8Array.of(store.byte())
  yield encode(bytes, store.bytes())
  yield* settingsPieces({ store: store.bytes(), commandsRun, state })
  yield* store.rest()
}

/** Yields an empty chunk for each step, and then the chunks that the steps return. */
function* withEmptyChunks(steps: Steps<Iterable<Uint8Array>>): Generator<Uint8Array, void> {
  for (;;) {
    const { done, value } = steps.next()
    if (done) return yield* value
    yield noBytes
  }
}
