import { EtcdStore, encodeAnswer } from '@quorate/core/machines/etcd'
import { readingSnapshot, type StoreState } from '@quorate/core/machines/etcd/snapshot'
import { PieceReader } from '@quorate/core/machines/pieces'
import { bytes, decode, encode } from '@quorate/core/model'
import type { SnapshotTiming } from '../storage/snapshot-files.ts'
import { DeferredEntries } from './machine/deferred-entries.ts'
import {
  comparisonEntry,
  machineEntry,
  packing,
  type SavedMachine,
  Settings,
  settingsPieces,
  unpacking,
} from './machine/formats.ts'
import { RunningMachine } from './machine/running-machine.ts'
import type { StateReader } from './machine/state-readers.ts'
import { versionsOf } from './machine/versions.ts'
import type { Commands, Machine } from './machine.ts'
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
  /** Waits for a comparison of the current state. Resolves to false if that state must not be saved. */
  confirmState(urgency: 'soon', signal: AbortSignal): Promise<boolean>
}

/** Combines the MVCC store and a user's state machine into one, with one log and one snapshot. */
export class MachineStore<State extends object> extends EtcdStore implements SnapshotTiming {
  readonly machine: RunningMachine
  readonly deferred: DeferredEntries
  coordinator: StoreCoordinator | undefined
  #retrySnapshotAtMs = 0

  /** @throws BadRequestError */
  constructor(machine: Machine<State, Commands<State>>) {
    super()
    this.machine = new RunningMachine(versionsOf(machine))
    this.deferred = new DeferredEntries(this.machine, {
      // Without a coordinator, this is a replay from files, which defers nothing.
      isReady: (command) =>
        command[0] === comparisonEntry || !this.coordinator || this.machine.prepare(command),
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
    if (command[0] === machineEntry || command[0] === comparisonEntry)
      return this.deferred.apply(command, this.revision)
    this.deferred.countStoreEntry()
    return super.apply(command)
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
    return (await this.coordinator?.confirmState('soon', signal)) ?? true
  }

  logReplaced(): void {
    this.machine.needsPrevious = false
  }

  /** It yields empty chunks while it serializes the state, and then may throw BadRequestError. */
  override pieces(): Generator<Uint8Array, void> {
    if (!this.canSave) throw new Error('the state was saved while commands were deferred')
    const { readers, saved, commandsRun } = this.machine
    const reader = readers.start(capturing(saved, ''))
    return this.#withState(new PieceReader(super.pieces()), commandsRun, reader)
  }

  *#withState(
    store: PieceReader,
    commandsRun: number,
    reader: StateReader<Encoder>,
  ): Generator<Uint8Array, void> {
    let state: Uint8Array
    try {
      yield noBytes
      const encoder = yield* asEmptyChunks(reader.finishing())
      // Commands need not wait for the remaining steps.
      const encoded = yield* asEmptyChunks(encoder.finishing())
      state = yield* asEmptyChunks(packing(encoded))
    } catch (error) {
      this.#retrySnapshotAtMs = performance.now() + Math.max(retrySnapshotMs, 20 * reader.costMs)
      throw error
    }
    yield Uint8Array.of(store.byte())
    yield encode(bytes, store.bytes())
    yield* settingsPieces({ store: store.bytes(), commandsRun, state })
    yield* store.rest()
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

function* asEmptyChunks<T>(steps: Steps<T>): Generator<Uint8Array, T> {
  for (;;) {
    const { done, value } = steps.next()
    if (done) return value
    yield noBytes
  }
}
