import { setTimeout as sleep } from 'node:timers/promises'
import { types } from 'node:util'
import { inSlices } from '@quorate/operating-system/time-slices'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { replicaClosed } from '../local-route.ts'
import { copying } from '../values/decode.ts'
import { capturingLeniently, copyingLeniently } from '../values/lenient-copy.ts'
import { countingMissingValues } from '../values/missing-values.ts'
import { deriveFrom } from '../values/read-only.ts'
import type { Steps } from '../values/steps.ts'
import { type Guess, GuessedContext, guesses, ordinaryGuess } from './guessed-context.ts'
import type { MachineCoordinator } from './machine-coordinator.ts'
import { tryingMigration } from './migration-trial.ts'
import { StateReader } from './state-readers.ts'
import { runMigration, type Version, versionsBetween } from './versions.ts'

/** A state as a later version would have it. */
interface Preview {
  readonly commandsRun: number
  readonly from: Version
  /** A preview that shares objects with the state holds only until the next command. */
  readonly isShared: boolean
  readonly outcome: { readonly states: readonly object[] } | { readonly error: unknown }
}

/** A migration that reads more values than this is too slow to run after each command. */
const maxSharedReads = 2_000
/** Commands wait while the state is copied. The next copy waits this many times as long, so they lose about 7%. */
const holdPauseFactor = 14
/** The rest of the work only competes for the processor. */
const workPauseFactor = 2
const maxSleepMs = 100

/** Previews of the migration, for readers until the switch. They are rate-limited, so they delay reads rather than commands. */
export class Previews {
  readonly #coordinator: MachineCoordinator
  /** By the version that they show. */
  readonly #previews = new Map<Version, Preview>()
  #mayShare = true
  /** Whether a migration has called `currentCommand()`. Each preview then has a state for each guess. */
  #needsGuesses = false
  /** A trial is too slow for every preview. It is due after each new reason to doubt a migration, until it has passed. */
  #isTrialDue = false
  readonly #doubts = new Set<string>()
  #copying: Promise<void> | undefined
  #nextCopyMs = 0
  #warning: 'none' | 'shared' | 'copied' = 'none'

  constructor(coordinator: MachineCoordinator) {
    this.#coordinator = coordinator
  }

  /**
   * The state as `target` has it, after at least `needed` commands. Use it before the next command runs.
   * @returns one state, or one for each guess, or undefined if the caller must wait for `copy`
   * @throws Error if the migration fails
   */
  statesAt(target: Version, needed: number): readonly object[] | undefined {
    const { version, newest, state, commandsRun } = this.#coordinator.machine
    if (version === newest && this.#previews.size > 0) this.#previews.clear()
    if (version === target) return [state]
    const known = this.#previews.get(target)
    const isFresh =
      known?.from === version && known.commandsRun >= (known.isShared ? commandsRun : needed)
    const outcome = isFresh ? known.outcome : this.#share(target)
    if (outcome === undefined || 'states' in outcome) return outcome?.states
    const reason = `its migration from version ${version.number} fails: ${(outcome.error as Error)?.message}`
    throw new Error(
      `this release cannot read the state, since ${reason}. Correct it, or roll back`,
      { cause: outcome.error },
    )
  }

  /** Makes a preview from a copy of the whole state. @throws RefusedError if the replica closes */
  copy(target: Version): Promise<void> {
    this.#copying ??= this.#copy(target).finally(() => {
      this.#copying = undefined
    })
    return this.#copying
  }

  /** Most migrations only add a field, and need no copy. */
  #share(target: Version): Preview['outcome'] | undefined {
    const { versions, version: from, commandsRun } = this.#coordinator.machine
    const later = versionsBetween(versions, from, target)
    const states: object[] = []
    for (const guess of guesses) {
      const state = this.#mayShare ? this.#derive(later, guess) : undefined
      this.#mayShare = state !== undefined
      // Nothing watches what a migration reads from a copy.
      if (state === undefined) for (const to of later) this.#doubt(to, 'copy')
      if (state === undefined || this.#isTrialDue) return undefined
      states.push(state)
      if (!this.#needsGuesses) break
    }
    this.#previews.set(target, { commandsRun, from, isShared: true, outcome: { states } })
    if (this.#warning === 'none')
      this.#warn('shared', 'That is cheap for this migration, but runs it again after each command')
    return { states }
  }

  #derive(later: readonly Version[], guess: Guess): object | undefined {
    let state: object | undefined = this.#coordinator.machine.state
    for (const to of later) {
      const derive = (view: object) => withoutPauses(this.#running(view, to, guess))
      // The watched run is a separate one, so that no preview holds its proxies.
      const watch = (view: object) => {
        const watched = watchingAbsentReads(view, () => this.#doubt(to, 'absent property'))
        runMigration(watched, to, this.#context(guess))
        return {}
      }
      if (state) deriveFrom(state, watch, maxSharedReads)
      state &&= deriveFrom(state, derive, maxSharedReads)
    }
    return state
  }

  async #copy(target: Version): Promise<void> {
    const { machine } = this.#coordinator
    await this.#pause()
    const { versions, version: from, commandsRun } = machine
    const later = versionsBetween(versions, from, target)
    if (later.length === 0) return
    const encoder = machine.readers.start(capturingLeniently(machine.state))
    const migration = new StateReader(this.#migrating(encoder, from, later))
    const outcome = await encoder
      .result()
      .then(() => inSlices(migration.finishing()))
      .then(
        (states) => states && { states },
        (error: unknown) => ({ error }),
      )
    // The caller asks again, and the next copy has what this one has turned out to need.
    if (outcome === undefined) return
    this.#previews.set(target, { commandsRun, from, isShared: false, outcome })
    const costMs = encoder.costMs + migration.costMs
    const pauseMs = Math.max(holdPauseFactor * encoder.costMs, workPauseFactor * costMs)
    this.#nextCopyMs = performance.now() + pauseMs
    if (this.#warning !== 'copied' && 'states' in outcome && !this.#mayShare)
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

  /**
   * A migration may change the state that it gets, so guesses and trials need further copies, which most previews save.
   * @returns undefined if the migration turns out to need them
   */
  *#migrating(
    encoder: StateReader<Steps<object>>,
    from: Version,
    later: readonly Version[],
  ): Steps<object[] | undefined> {
    const old = yield* yield* encoder.finishing()
    const needsGuesses = this.#needsGuesses
    const isChecking = this.#isTrialDue
    const versions = [from, ...later] as const
    const states: object[] = []
    for (const guess of needsGuesses ? guesses : guesses.slice(0, 1)) {
      const state = needsGuesses ? yield* copyingLeniently(old) : old
      try {
        states.push(yield* this.#migratingCopy(state, versions, guess, isChecking))
      } catch (error) {
        if (guess === guesses[0]) throw error
        const [copy, other] = [yield* copyingLeniently(old), ordinaryGuess(guess)]
        states.push(yield* this.#migratingCopy(copy, versions, other, isChecking))
      }
    }
    if (isChecking) this.#isTrialDue = false
    const isComplete = needsGuesses === this.#needsGuesses && !this.#isTrialDue
    return isComplete ? states : undefined
  }

  *#migratingCopy(
    copy: object,
    [first, ...later]: readonly [Version, ...Version[]],
    guess: Guess,
    isChecking: boolean,
  ): Steps<object> {
    let [state, from] = [copy, first]
    for (const to of later) {
      const nowMs = this.#coordinator.clock.nowMs()
      const newContext = () => this.#context(guess, nowMs)
      if (isChecking) yield* tryingMigration({ state, from, to, newContext })
      const migrated = yield* this.#running(state, to, guess)
      // The next migration must not change an object that the program keeps.
      state = to === later.at(-1) ? migrated : yield* copying(migrated, 'the migrated state')
      from = to
    }
    return state
  }

  /** Runs a migration, and notes what its previews need. */
  *#running(state: object, to: Version, guess: Guess): Steps<object> {
    const context = this.#context(guess)
    const migrated = runMigration(state, to, context)
    this.#needsGuesses ||= context.isUsed
    const missing = yield* countingMissingValues(migrated)
    if (missing.notANumber > 0) this.#doubt(to, 'NaN')
    if (missing.undefined > 0) this.#doubt(to, 'undefined')
    return migrated
  }

  #doubt(to: Version, reason: 'copy' | 'absent property' | 'NaN' | 'undefined'): void {
    const doubt = `${to.number} ${reason}`
    this.#isTrialDue ||= !this.#doubts.has(doubt)
    this.#doubts.add(doubt)
  }

  #context(guess: Guess, nowMs = this.#coordinator.clock.nowMs()): GuessedContext {
    return new GuessedContext(guess, nowMs, this.#coordinator.machine.timeMs)
  }

  #warn(about: 'shared' | 'copied', cost: string): void {
    this.#warning = about
    const { version, newest } = this.#coordinator.machine
    const message = `the cluster still runs version ${version.number}, so readers of version ${newest.number} get a preview of the migration. ${cost}. To read the old state directly, give read() and observe() the option 'previous'`
    this.#coordinator.report({ kind: 'machine', level: 'warning', message })
  }
}

/** Wraps a read-only view of the state, and the views that its properties give. */
function watchingAbsentReads(view: object, found: () => void): object {
  return new Proxy(view, {
    get(target, key) {
      if (typeof key === 'string' && !(key in target)) found()
      const value = Reflect.get(target, key)
      return types.isProxy(value) ? watchingAbsentReads(value, found) : value
    },
  })
}
