import { setTimeout as sleep } from 'node:timers/promises'
import { BadRequestError } from '../../client/client-errors.ts'
import { inSlices } from '../../runtime/time-slices.ts'
import { replicaClosed } from '../local-route.ts'
import { copying } from '../values/decode.ts'
import { capturingLeniently } from '../values/lenient-copy.ts'
import { deriveFrom, selectFrom } from '../values/read-only.ts'
import type { Steps } from '../values/steps.ts'
import { CommandContext } from './current-command.ts'
import type { MachineCoordinator } from './machine-coordinator.ts'
import { StateReader } from './state-readers.ts'
import { runMigration, type Version, versionsBetween } from './versions.ts'

type Select<Result> = (state: never) => Result

/** A state as a later version would have it. */
interface Preview {
  readonly commandsRun: number
  readonly from: Version
  /** A preview that shares objects with the state holds only until the next command. */
  readonly isShared: boolean
  readonly outcome: { readonly state: object } | { readonly error: unknown }
}

/** A migration that reads more values than this is too slow to run after each command. */
const maxSharedReads = 2_000
/** Commands wait while the state is copied. The next copy waits this many times as long, so they lose about 7%. */
const holdPauseFactor = 14
/** The rest of the work only competes for the processor. */
const workPauseFactor = 2
const maxSleepMs = 100

/**
 * Runs readers. Until the cluster has switched to this release's version, a reader without a function for the old state
 * gets a preview of the migration. Previews are rate-limited, so they delay reads rather than commands.
 */
export class ReadCalls {
  readonly #coordinator: MachineCoordinator
  /** By the version that they show. */
  readonly #previews = new Map<Version, Preview>()
  #mayShare = true
  #copying: Promise<void> | undefined
  #nextCopyMs = 0
  #warning: 'none' | 'shared' | 'copied' = 'none'

  constructor(coordinator: MachineCoordinator) {
    this.#coordinator = coordinator
  }

  /**
   * A copy of what `select` picks from a state that has every command which has run here so far.
   * @param previous takes its place while an earlier version runs
   * @throws Error if the migration fails, and what the function throws
   */
  async select<Result>(select: Select<Result>, previous?: Select<Result>): Promise<Result> {
    if (typeof select !== 'function')
      throw new BadRequestError(
        'read and observe need a function that selects from the state, such as (state) => state',
      )
    const { machine } = this.#coordinator
    const needed = machine.commandsRun
    for (;;) {
      const isEarly = previous !== undefined && machine.version !== machine.newest
      const target = isEarly ? (machine.versions.at(-2) as Version) : machine.newest
      const state = this.#stateAt(target, needed)
      if (state) return selectFrom(state as never, isEarly ? previous : select, this.#warnOfChange)
      this.#copying ??= this.#copy(target).finally(() => {
        this.#copying = undefined
      })
      await this.#copying
    }
  }

  #stateAt(target: Version, needed: number): object | undefined {
    const { version, newest, state, commandsRun } = this.#coordinator.machine
    if (version === newest && this.#previews.size > 0) this.#previews.clear()
    if (version === target) return state
    const known = this.#previews.get(target)
    const isFresh =
      known?.from === version && known.commandsRun >= (known.isShared ? commandsRun : needed)
    const outcome = isFresh ? known.outcome : this.#share(target)
    if (outcome === undefined || 'state' in outcome) return outcome?.state
    const reason = `its migration from version ${version.number} fails: ${(outcome.error as Error)?.message}`
    throw new Error(
      `this release cannot read the state, since ${reason}. Correct it, or roll back`,
      {
        cause: outcome.error,
      },
    )
  }

  /** Most migrations only add a field, and need no copy. */
  #share(target: Version): Preview['outcome'] | undefined {
    if (!this.#mayShare) return undefined
    const { versions, version: from, commandsRun, state: old } = this.#coordinator.machine
    let state: object | undefined = old
    for (const to of versionsBetween(versions, from, target))
      state &&= deriveFrom(state, (view) => runMigration(view, to, this.#context()), maxSharedReads)
    this.#mayShare = state !== undefined
    if (state === undefined) return undefined
    this.#previews.set(target, { commandsRun, from, isShared: true, outcome: { state } })
    if (this.#warning === 'none')
      this.#warn('shared', 'That is cheap for this migration, but runs it again after each command')
    return { state }
  }

  async #copy(target: Version): Promise<void> {
    const { machine } = this.#coordinator
    await this.#pause()
    const { versions, version: from, commandsRun } = machine
    const later = versionsBetween(versions, from, target)
    if (later.length === 0) return
    const encoder = machine.readers.start(capturingLeniently(machine.state))
    const migration = new StateReader(this.#migrating(encoder, later))
    const outcome = await encoder
      .result()
      .then(() => inSlices(migration.finishing()))
      .then(
        (state) => ({ state }),
        (error: unknown) => ({ error }),
      )
    this.#previews.set(target, { commandsRun, from, isShared: false, outcome })
    const costMs = encoder.costMs + migration.costMs
    const pauseMs = Math.max(holdPauseFactor * encoder.costMs, workPauseFactor * costMs)
    this.#nextCopyMs = performance.now() + pauseMs
    if (this.#warning !== 'copied' && 'state' in outcome)
      this.#warn(
        'copied',
        `Each preview copies the whole state, which takes ${Math.ceil(costMs)} ms, so a read after a command waits up to ${Math.ceil(pauseMs + costMs)} ms`,
      )
  }

  /** Ends early at the switch. @throws RefusedError if the replica closes */
  async #pause(): Promise<void> {
    const coordinator = this.#coordinator
    const { machine } = coordinator
    for (;;) {
      const leftMs = this.#nextCopyMs - performance.now()
      if (leftMs <= 0 || machine.version === machine.newest) return
      if (coordinator.isStopped) throw await coordinator.refusal('read', replicaClosed)
      await sleep(Math.min(maxSleepMs, leftMs))
    }
  }

  *#migrating(encoder: StateReader<Steps<object>>, later: readonly Version[]): Steps<object> {
    let state = yield* yield* encoder.finishing()
    for (const to of later) {
      state = runMigration(state, to, this.#context())
      // The next migration must not change an object that the program keeps.
      if (to !== later.at(-1)) state = yield* copying(state, 'the migrated state')
    }
    return state
  }

  #context(): CommandContext {
    const { clock, machine } = this.#coordinator
    return new CommandContext({ timeMs: clock.nowMs() }, machine.timeMs)
  }

  #warn(about: 'shared' | 'copied', cost: string): void {
    this.#warning = about
    const { version, newest } = this.#coordinator.machine
    const message = `the cluster still runs version ${version.number}, so readers of version ${newest.number} get a preview of the migration. ${cost}. To read the old state directly, give read() and observe() the option 'previous'`
    this.#coordinator.report({ kind: 'machine', level: 'warning', message })
  }

  readonly #warnOfChange = (): void => {
    const message =
      'a reader tried to change the state, as sort() does, so it was given a slow copy of all of it: copy what you change'
    this.#coordinator.report({ kind: 'machine', level: 'warning', message })
  }
}
