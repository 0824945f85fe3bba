import { decodeAnswer } from '@quorate/state-machines/etcd'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { checkSendable } from '../../client/failures.ts'
import { runMethod } from '../local-route.ts'
import { CommandContext, type Stamp } from '../machine/current-command.ts'
import { type Entry, encodeEntry, type Outcome, unpack } from '../machine/formats.ts'
import type { RunningMachine } from '../machine/running-machine.ts'
import { notANumberWarnings } from '../machine/state-warnings.ts'
import { entryOf, resolveCommand, translate } from '../machine/until-switch.ts'
import { type Version, versionsBetween } from '../machine/versions.ts'
import type { AnyMachine } from '../machine.ts'
import { MachineStore } from '../machine-store.ts'
import { copying } from '../values/decode.ts'
import { type StateSummary, summarizing } from '../values/hash.ts'
import { copyOf } from '../values/read-only.ts'
import { checkSame, DifferenceError } from './compared-values.ts'
import { isThrownByEngine } from './engine-errors.ts'
import { type OtherHost, onHost } from './other-host.ts'
import { checkAcrossSwitch, migratedCopy } from './switch-check.ts'

export type Step =
  | {
      readonly kind: 'run'
      readonly name: string
      readonly operands: unknown[]
      readonly stamp: Required<Stamp>
    }
  | { readonly kind: 'migrate'; readonly stamp: Required<Stamp> }
  | { readonly kind: 'snapshot' | 'restart' }

export interface CopiesOptions {
  readonly machine: AnyMachine
  /** The index of the version with which the copies begin. */
  readonly first: number
  readonly otherHost: OtherHost
  readonly invariant: ((state: object) => unknown) | undefined
  /** The commands that may do something else before the switch than after it. */
  readonly inexact: readonly PropertyKey[]
}

/** Why a step has failed. */
export interface Failure {
  /** The copies differ, or something else is wrong. */
  readonly kind: 'difference' | 'other'
  readonly message: string
}

/** Two replicas: one keeps running, and the other is on another host, takes snapshots and restarts. */
export class MachineCopies {
  /** Whether the latest command has thrown. */
  hasThrown = false
  /** Whether any command has changed the state. */
  hasChangedState = false
  readonly #options: CopiesOptions
  readonly #live: MachineStore<object>
  #other: MachineStore<object>
  #snapshot: Uint8Array | undefined
  #log: Uint8Array[] = []
  #latestStamp: Stamp = {}
  readonly #warnings = new Set<string>()

  constructor(options: CopiesOptions) {
    this.#options = options
    this.#live = this.#start()
    this.#other = this.#start()
  }

  get machine(): RunningMachine {
    return this.#live.machine
  }

  /** The versions to which the machine has not switched yet. */
  get later(): Version[] {
    const { versions, version, newest } = this.machine
    return versionsBetween(versions, version, newest)
  }

  /** A copy of the state, as the newest version's readers see it. */
  newestState(): object {
    const { state, versions, timeMs } = this.machine
    const newContext = () => new CommandContext(this.#latestStamp, timeMs)
    const migrated = (old: object, to: Version) =>
      migratedCopy({
        state: old,
        from: versions[versions.indexOf(to) - 1] as Version,
        to,
        newContext,
      })
    return this.later.length === 0 ? copyOf(state) : this.later.reduce(migrated, state)
  }

  /** Whether a call of the newest version's command would run now. */
  canRun(name: string): boolean {
    const { oldName } = resolveCommand(this.later, name)
    return oldName !== undefined && this.machine.version.commands.has(oldName)
  }

  failureIn(steps: readonly Step[]): Failure | undefined {
    try {
      for (const step of steps) this.#take(step)
      return undefined
    } catch (error) {
      const kind = error instanceof DifferenceError ? 'difference' : 'other'
      return { kind, message: error instanceof Error ? error.message : String(error) }
    }
  }

  /** About commands that have returned a new state, suspicious errors, and NaN in the current state. */
  warnings(): string[] {
    const { reducers, version } = this.machine
    const [notANumber] = notANumberWarnings(this.#summary(), version).values()
    return [...reducers.warnings, ...this.#warnings, ...(notANumber ? [notANumber] : [])]
  }

  #summary(): StateSummary {
    return withoutPauses(summarizing(this.machine.state))
  }

  #start(): MachineStore<object> {
    const store = new MachineStore(this.#options.machine)
    store.machine.assumeFirst(store.machine.versions[this.#options.first] as Version)
    return store
  }

  #take(step: Step): void {
    const { commandsRun } = this.machine
    const [next] = this.later
    if (step.kind === 'run' && this.canRun(step.name)) this.#run(step)
    else if (step.kind === 'migrate' && next && commandsRun > 0) this.#migrate(next, step.stamp)
    else if (step.kind === 'snapshot') [this.#snapshot, this.#log] = [this.#other.snapshot(), []]
    else if (step.kind === 'restart') this.#restart()
    checkSame('the replicas have different states', this.machine.state, this.#other.machine.state)
    const { invariant } = this.#options
    // A cluster may try its migration in any state.
    if (!invariant && this.later.length === 0) return
    const state = this.newestState()
    const holds = invariant?.(state)
    if (holds instanceof Promise) {
      holds.catch(() => {})
      throw new Error('the invariant must not be async')
    }
    if (holds === false) throw new Error('the invariant does not hold')
  }

  #run({ name, operands, stamp }: Extract<Step, { kind: 'run' }>): void {
    const { version: running } = this.machine
    const [next, ...rest] = this.later
    const state = next && copyOf(this.machine.state)
    // `copyOf` would turn an instance of a class into plain data, which a replica does not do.
    const call = translate(this.later, name, withoutPauses(copying(operands, `${name}.arguments`)))
    const before = this.hasChangedState ? undefined : this.#summary()
    const outcome = call && this.#apply(entryOf(call, running, stamp))
    if (outcome && 'result' in outcome) call.resultOf(outcome.result)
    this.hasChangedState ||= before?.hash !== this.#summary().hash
    const nextCall = translate(rest, name, copyOf(operands))
    if (next && state && nextCall && !this.#options.inexact.includes(name))
      checkAcrossSwitch({ running, next, state, call: nextCall, stamp })
  }

  #migrate(to: Version, stamp: Stamp): void {
    const { version, state, timeMs } = this.machine
    // As in a cluster, a trial comes first.
    migratedCopy({ state, from: version, to, newContext: () => new CommandContext(stamp, timeMs) })
    this.#apply({ kind: 'migrate', from: version.number, to: to.number, ...stamp })
  }

  #restart(): void {
    this.#other = this.#start()
    if (this.#snapshot) this.#other.restore(this.#snapshot)
    onHost(this.#options.otherHost, () => {
      for (const entry of this.#log) this.#other.apply(entry)
    })
  }

  #apply(entry: Entry & Stamp): Outcome {
    const bytes = encodeEntry(entry)
    const what = entry.kind ?? entry.name
    checkSendable(
      { method: runMethod, request: bytes, effect: 'write', what },
      Number.POSITIVE_INFINITY,
    )
    this.#latestStamp = { timeMs: entry.timeMs ?? 0 }
    this.#log.push(bytes)
    const one = applyTo(this.#live, bytes)
    let other = one
    const repeat = () => {
      other = onHost(this.#options.otherHost, () => applyTo(this.#other, bytes))
      return other.thrown
    }
    const isOfEngine = isThrownByEngine(one.thrown, repeat)
    this.hasThrown = !('result' in one.outcome)
    if (one.notPlain) throw one.notPlain
    if (isOfEngine !== false) this.#judge(one.thrown as Error, isOfEngine)
    if ('result' in one.outcome || 'result' in other.outcome)
      checkSame('the replicas have different results', one.outcome, other.outcome)
    return one.outcome
  }

  /** @throws Error if a command's error shows a bug */
  #judge(error: Error, isOfEngine: true | undefined): void {
    // `JSON.parse` and the like throw these to refuse their input, which a correct command may rely on.
    const isOfParser = error instanceof SyntaxError || error instanceof URIError
    const advice = 'If the command is meant to refuse this call, throw an error of your own'
    if (isOfParser) this.#warnings.add(`a command lets a ${error.name} escape. ${advice}`)
    else if (isOfEngine) throw new Error(`a command has a bug: ${String(error)}\n${advice}`)
    else
      throw new Error(
        `the test is inconclusive: without the inspector of Node.js, it cannot tell whether a command has thrown this on purpose: ${String(error)}\nIf so, throw an Error, or an error of a class of your own`,
      )
  }
}

interface Applied {
  readonly outcome: Outcome
  readonly thrown?: unknown
  readonly notPlain?: Error
}

function applyTo(store: MachineStore<object>, entry: Uint8Array): Applied {
  const seen: { thrown?: unknown; notPlain?: Error } = {}
  store.machine.observer = {
    threw: (thrown) => Object.assign(seen, { thrown }),
    returnedNotPlain: (notPlain) => Object.assign(seen, { notPlain }),
  }
  const outcome = unpack(decodeAnswer(store.apply(entry)).body) as Outcome
  return { outcome, ...seen }
}
