import { withoutPauses } from '@quorate/core/machines'
import { inSlices } from '../../runtime/time-slices.ts'
import { hashing, mix } from '../values/hash.ts'
import type { RunningMachine } from './running-machine.ts'
import type { StateReader } from './state-readers.ts'

/** The hash of a replica's state after it has run `commandsRun` commands. */
export interface Check {
  readonly commandsRun: number
  readonly reader: StateReader<number>
}

const keptChecks = 64
/**
 * A replica that catches up finds many requests for a hash in its log. After each hash it skips those requests for
 * this many times the cost of the hash, so that hashing takes at most a fifth of its time.
 */
const pauseFactor = 4

/** The latest hashes of this replica's state. */
export class StateHashes {
  readonly #machine: RunningMachine
  readonly #checks: Check[] = []
  #startedMs = Number.NEGATIVE_INFINITY

  constructor(machine: RunningMachine) {
    this.#machine = machine
  }

  get latest(): Check | undefined {
    return this.#checks.at(-1)
  }

  /** The time since the latest hash began, and what it has cost. */
  get pace(): { readonly sinceMs: number; readonly costMs: number } {
    return { sinceMs: performance.now() - this.#startedMs, costMs: this.latest?.reader.costMs ?? 0 }
  }

  takeUnlessBusy(): void {
    const { sinceMs, costMs } = this.pace
    if (sinceMs > (1 + pauseFactor) * costMs) this.take()
  }

  take(): Check {
    const { commandsRun, readers, state, version } = this.#machine
    const steps = function* () {
      return mix(version.number, yield* hashing(state, 'state')) >>> 0
    }
    this.#startedMs = performance.now()
    const check = { commandsRun, reader: readers.start(steps()) }
    if (this.#checks.push(check) > keptChecks) this.#checks.shift()
    return check
  }

  /** The hash after this many commands: a kept one, or a new one if the machine has run exactly that many. */
  at(commandsRun: number): Check | undefined {
    const known = this.#checks.findLast((check) => check.commandsRun === commandsRun)
    return known ?? (commandsRun === this.#machine.commandsRun ? this.take() : undefined)
  }
}

/** @returns the error if the state is not plain data */
export function hashOf({ reader }: Check): Promise<number | Error> | number | Error {
  if (!reader.isDone) return inSlices(reader.finishing()).catch((error: Error) => error)
  try {
    return withoutPauses(reader.finishing())
  } catch (error) {
    return error as Error
  }
}
