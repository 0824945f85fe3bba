import { type StateSummary, summarizing } from '../values/hash.ts'
import { mix } from '../values/murmur.ts'
import type { Steps } from '../values/steps.ts'
import type { ChangedCode } from './fingerprints.ts'
import type { RunningMachine } from './running-machine.ts'
import type { StateReader } from './state-readers.ts'
import type { Version } from './versions.ts'

/** The hash of a replica's state after it has run `commandsRun` commands. It may still be in the making. */
export interface StateHash {
  readonly commandsRun: number
  readonly version: Version
  readonly changes: readonly ChangedCode[]
  readonly reader: StateReader<StateSummary>
}

const keptHashes = 64
/**
 * A replica that catches up finds many requests for a hash in its log. After each hash it skips those requests for
 * this many times the cost of the hash, so that hashing takes at most a fifth of its time.
 */
const pauseFactor = 4

/** The latest hashes of this replica's state. */
export class StateHashes {
  /** What the latest complete hash has found. */
  sizeBytes = 0
  readonly #machine: RunningMachine
  readonly #hashes: StateHash[] = []
  #offered: { commandsRun: number; reader: StateReader<StateSummary> } | undefined
  #startedMs = Number.NEGATIVE_INFINITY

  constructor(machine: RunningMachine) {
    this.#machine = machine
  }

  get latest(): StateHash | undefined {
    return this.#hashes.at(-1)
  }

  /** The latest hash, if the state has not changed since. */
  get current(): StateHash | undefined {
    const { commandsRun, version } = this.#machine
    const { latest } = this
    // Before the first command, the version changes with what the members have.
    return latest?.commandsRun === commandsRun && latest.version === version ? latest : undefined
  }

  /** The time since the latest hash began, and what it has cost. */
  get pace(): { readonly sinceMs: number; readonly costMs: number } {
    return { sinceMs: performance.now() - this.#startedMs, costMs: this.latest?.reader.costMs ?? 0 }
  }

  /** Keeps a finished hash of the current state. The next `take` reuses that hash, unless a command runs first. */
  offer(reader: StateReader<StateSummary>, { sizeBytes }: StateSummary): void {
    this.#offered = { commandsRun: this.#machine.commandsRun, reader }
    this.sizeBytes = sizeBytes
  }

  get hasOffer(): boolean {
    return this.#offered?.commandsRun === this.#machine.commandsRun
  }

  takeUnlessBusy(): void {
    const { sinceMs, costMs } = this.pace
    if (sinceMs > (1 + pauseFactor) * costMs) this.take()
  }

  take(): StateHash {
    const { commandsRun, readers, state, version, changes } = this.#machine
    this.#startedMs = performance.now()
    const offered = this.hasOffer ? this.#offered?.reader : undefined
    this.#offered = undefined
    const reader = offered ?? readers.start(this.#summarizing(state, version))
    const hash = { commandsRun, version, changes: changes.list(), reader }
    if (this.#hashes.push(hash) > keptHashes) this.#hashes.shift()
    return hash
  }

  /** The hash after this many commands: a kept one, or a new one if the machine has run exactly that many. */
  at(commandsRun: number): StateHash | undefined {
    if (commandsRun === this.#machine.commandsRun) return this.current ?? this.take()
    return this.#hashes.findLast((hash) => hash.commandsRun === commandsRun)
  }

  *#summarizing(state: object, version: Version): Steps<StateSummary> {
    const summary = yield* hashingState(state, version)
    this.sizeBytes = summary.sizeBytes
    return summary
  }
}

/** The summary of a state, whose hash includes the number of its version. */
export function* hashingState(state: object, { number }: Version): Steps<StateSummary> {
  const summary = yield* summarizing(state)
  return { ...summary, hash: mix(number, summary.hash) >>> 0 }
}
