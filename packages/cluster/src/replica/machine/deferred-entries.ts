import { setImmediate as nextTurn } from 'node:timers/promises'
import { sliceMs } from '@quorate/operating-system/time-slices'
import { encodeAnswer, Refusal } from '@quorate/state-machines/etcd'
import { PendingResult } from '../../etcd/pending-result.ts'
import { failures } from '../../wire/method.ts'
import type { RunningMachine } from './running-machine.ts'

interface DeferredEntry {
  /** The log holds these bytes anyway, until the next snapshot. */
  readonly command: Uint8Array
  /** The store's revision at this entry, which is part of the result. */
  readonly revision: number
  readonly result: PendingResult
  /** The store's entries between this entry and the next deferred one. */
  storeEntries: number
  next: DeferredEntry | undefined
}

/** What to do with the entries, and whom to tell. */
export interface DeferredEntriesOwner {
  /** Whether the entry can run now. It may begin a walk that the entry needs. */
  isReady(command: Uint8Array): boolean
  run(command: Uint8Array, revision: number): Uint8Array
  /** The last deferred entry has run. This may be called while the node applies an entry. */
  emptied(): void
  /** Some entries have run in the background. */
  progressed(): void
  failed(error: Error): void
}

/**
 * The machine's entries that the node has applied, but that wait for a walk of the state, in the order of the log. The
 * store's entries overtake them. That changes no outcome, since a command cannot see the store, and the store cannot see
 * the state.
 *
 * The store and the state are at the same point of the log only while no entry is deferred, so only then may a snapshot
 * or a backup begin. The log therefore keeps every deferred entry, and a crash loses none.
 */
export class DeferredEntries {
  readonly #machine: RunningMachine
  readonly #owner: DeferredEntriesOwner
  #first: DeferredEntry | undefined
  #last: DeferredEntry | undefined
  #working: Promise<void> | undefined
  #hasFailed = false

  constructor(machine: RunningMachine, owner: DeferredEntriesOwner) {
    this.#machine = machine
    this.#owner = owner
  }

  get isEmpty(): boolean {
    return this.#first === undefined
  }

  /** It is settled once the state has every entry that the node has applied so far; undefined if it has them now. */
  get latest(): PendingResult | undefined {
    return this.#last?.result
  }

  /** Runs an entry of the machine, or defers it and returns a `PendingResult`. */
  apply(command: Uint8Array, revision: number): Uint8Array {
    // Two entries leave for each that arrives, so the backlog shrinks under any load.
    if (this.#runFirst()) this.#runFirst()
    if (this.isEmpty && this.#owner.isReady(command)) return this.#owner.run(command, revision)
    const entry = {
      command,
      revision,
      result: new PendingResult(),
      storeEntries: 0,
      next: undefined,
    }
    if (this.#last) this.#last.next = entry
    else this.#first = entry
    this.#last = entry
    this.#working ??= this.#work()
    return entry.result
  }

  /** The machine counts the store's entries too, and must do so at the same point on every replica. */
  countStoreEntry(): void {
    if (this.#last) this.#last.storeEntries += 1
    else this.#machine.countEntries(1)
  }

  /** A snapshot has replaced the state, and includes these entries. A caller's retry finds its result in that snapshot. */
  discard(): void {
    const { code, message } = failures.timedOut()
    for (let entry = this.#first; entry; entry = entry.next)
      entry.result.settle(encodeAnswer(entry.revision, new Refusal(code, message)))
    this.#first = undefined
    this.#last = undefined
  }

  /** Resolves once no entry is deferred. @returns false if an entry has failed, which stops the replica */
  async finished(): Promise<boolean> {
    await this.#working
    return !this.#hasFailed
  }

  async #work(): Promise<void> {
    try {
      do {
        await this.#machine.readers.finished()
        await nextTurn()
        const endMs = performance.now() + sliceMs
        while (this.#runFirst() && performance.now() < endMs);
        this.#owner.progressed()
      } while (!(this.isEmpty || this.#hasFailed))
    } catch (error) {
      this.#owner.failed(error as Error)
    }
    this.#working = undefined
  }

  /** @returns whether an entry has run */
  #runFirst(): boolean {
    const entry = this.#first
    if (entry === undefined || this.#hasFailed) return false
    try {
      if (!this.#owner.isReady(entry.command)) return false
      entry.result.settle(this.#owner.run(entry.command, entry.revision))
    } catch (error) {
      // The entry stays, so that nothing after it runs, and nothing is saved.
      this.#hasFailed = true
      throw error
    }
    this.#machine.countEntries(entry.storeEntries)
    this.#first = entry.next
    if (this.#first) return true
    this.#last = undefined
    this.#owner.emptied()
    return true
  }
}
