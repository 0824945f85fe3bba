import { type AnyNode, mix, mixText, Random } from '@quorate/protocol-api'
import { argumentOf, kindOf } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { Deadlines } from './deadlines.ts'
import { FairContinuation, type LoopingSteps } from './fair-continuation.ts'
import {
  type ClientBehaviour,
  type ContinuedStep,
  FairRun,
  type Situation,
  type Turn,
  turnsOf,
} from './fair-run.ts'
import type { VisibleState } from './goal-conditions.ts'
import { TrueStreak } from './true-streak.ts'

/** What a run must achieve once the network has healed: a state of the nodes, or an output. */
export interface Progress {
  isState(state: VisibleState): boolean
  /** Returns the test for the steps of one fair run, in order. */
  watch(): (step: ContinuedStep) => boolean
  /** The message if it is not achieved. */
  readonly missed: string
  /** A more exact message, given the states of a fair run that does not achieve it. Undefined if a closer look excuses the run. */
  missedIn?(states: readonly VisibleState[]): string | undefined
  /** Set if `isState` must become true and stay true. */
  readonly staysTrue?: boolean
  /** Default: `finish`. */
  readonly clients?: ClientBehaviour
  /** A limit on the length of each fair run. */
  readonly maxSteps?: number
  /** A limit on the number of runs in random order. */
  readonly maxRandomRuns?: number
  /** Only a run that lasts this long shows a stall, however many steps that takes. */
  readonly minMicros?: number
}

interface Stall extends LoopingSteps {
  /** Whether the run halts or returns to the same state. If not, numbers grow in its loop. */
  readonly isExact: boolean
  readonly message: string
}

/** As in a simulation, a goal or a client waits this long. */
export const livenessBoundMicros = 60_000_000

/** How hard to try for progress. */
export interface Effort {
  readonly stepsByDeadline: number
  readonly randomRuns: number
  readonly stepsAtRandom: number
}

/** Enough to make progress from nearly every state that is not stuck. */
export const quickEffort: Effort = { stepsByDeadline: 400, randomRuns: 3, stepsAtRandom: 200 }
const fullEffort: Effort = { stepsByDeadline: 5_000, randomRuns: 30, stepsAtRandom: 600 }
/** A run that needs more steps to last for `minMicros` decides nothing. */
const maxPatientSteps = 30_000
const roundRobinSteps = 3_000
/** A loop in which numbers grow must repeat this often. */
const minRepeats = 5
/** Clients retry after this many timeouts. */
const timeoutsPerRetry = 8

/**
 * Finds states from which a healed network makes no progress. Unlike an exhaustive search, it also accepts a loop
 * in which views grow for ever. That is no proof, so it first tries hard to make progress: with timers that fire
 * by their deadlines, as in a real network, and with many random orders of timeouts.
 */
export class Stalls<N extends AnyNode> {
  /** The steps taken so far. */
  steps = 0
  /** The steps of the longest run that has made progress. */
  maxRunSteps = 0
  readonly #setup: SearchSetup<N>
  readonly #timers: readonly Turn[]
  readonly #retries: readonly Turn[]

  constructor(setup: SearchSetup<N>) {
    const turns = turnsOf(setup)
    this.#setup = setup
    this.#timers = turns.filter(({ event }) => kindOf(event) !== 'propose')
    this.#retries = turns.filter(({ event }) => kindOf(event) === 'propose')
  }

  /** Whether some fair run makes progress. A run in which a node throws proves nothing, and counts too. */
  mayProgress(start: Situation, progress: Progress, effort: Effort): boolean {
    const within = (steps: number) => Math.min(steps, progress.maxSteps ?? steps)
    if (this.#try(start, progress, within(effort.stepsByDeadline), 0) === 'progress') return true
    const randomRuns = Math.min(effort.randomRuns, progress.maxRandomRuns ?? effort.randomRuns)
    for (let seed = 1; seed <= randomRuns; seed += 1)
      if (this.#try(start, progress, within(effort.stepsAtRandom), seed) === 'progress') return true
    return false
  }

  /** A fair run that never makes progress, up to the end of its first loop. Undefined if there is no stall. */
  from(start: Situation, progress: Progress): Stall | undefined {
    const outcome = this.outcomeFrom(start, progress)
    return typeof outcome === 'string' ? undefined : outcome
  }

  /** Like `from`, but tells progress from a run that neither makes any nor repeats itself. */
  outcomeFrom(start: Situation, progress: Progress): Stall | 'progress' | 'undecided' {
    if (this.mayProgress(start, progress, fullEffort)) return 'progress'
    const { minMicros } = progress
    const patient =
      minMicros === undefined ? 'stall' : this.#try(start, progress, maxPatientSteps, 0, minMicros)
    if (patient === 'progress') return patient
    // With very short timers the bound is out of reach, but a run that returns to the same state needs none.
    const needsExactLoop = patient === 'out of steps'
    if (needsExactLoop && progress.maxSteps !== undefined) return 'undecided'
    const fair = new FairContinuation(
      this.#setup,
      progress.staysTrue ? () => false : progress.isState,
      progress.maxSteps ?? roundRobinSteps,
    )
    const { kind, steps, lasso } = fair.stepsFrom(start, progress.clients)
    this.steps += steps.length
    if (kind === 'reached' || steps.some(progress.watch())) return 'progress'
    const isExact = kind === 'endless'
    const endless = isExact ? steps.slice(lasso ?? -1) : steps.slice(Math.floor(steps.length / 2))
    const states = endless.length > 0 ? endless : [start]
    if (progress.staysTrue && states.every(progress.isState)) return 'undecided'
    // Only timeouts advance the clocks here, whereas a real client would outlast a lease that sets no timer.
    const late = steps.slice(lasso ?? Math.floor(steps.length / 2))
    const isTimeFrozen = !late.some(({ event }) => kindOf(event) === 'timeout')
    if (progress.clients && isTimeFrozen && late.some(({ outcome }) => outcome.readsClock))
      return 'undecided'
    const message = progress.missedIn ? progress.missedIn(states) : progress.missed
    if (message === undefined) return 'progress'
    // Such clients stop only because the history is limited, so their repeated requests are the loop.
    const isCutOff = isExact && lasso === undefined && progress.clients !== undefined
    const loop = isExact
      ? (isCutOff && this.#firstLoop(steps)) || { steps, lasso }
      : kind === 'long' && !needsExactLoop && this.#firstLoop(steps)
    if (!loop) return 'undecided'
    return { ...loop, isExact, message }
  }

  /** @param seed 0 for timers that fire by their deadlines */
  #try(
    start: Situation,
    progress: Progress,
    maxSteps: number,
    seed: number,
    maxMicros = Number.POSITIVE_INFINITY,
  ): 'progress' | 'stall' | 'out of steps' {
    const isProgress = progress.watch()
    const random = new Random(seed)
    const run = new FairRun(this.#setup, start, progress.clients)
    const deadlines = new Deadlines(this.#setup, start.locals)
    let hasProgress = false
    let streak: TrueStreak | undefined
    const observe = () => {
      if (!progress.isState(run)) streak = undefined
      else if (progress.staysTrue) streak ??= new TrueStreak(this.#setup.world.nodes.length)
      else hasProgress = true
    }
    observe()
    run.choose = (outcomes) => random.below(outcomes)
    run.onStep = (step) => {
      deadlines.note(step)
      hasProgress ||= isProgress(step)
      if (!hasProgress) observe()
    }
    let retries = [...this.#retries]
    let timeouts = 0
    let idleState = ''
    const before = this.steps
    for (let steps = 0; steps < maxSteps && !hasProgress && run.thrown === undefined; steps += 1) {
      this.steps += 1
      if (run.bringAbout()) continue
      if (deadlines.nowMicros > maxMicros && !streak) return 'stall'
      const armed = this.#timers.filter((turn) => run.isEnabled(turn))
      const isRetry =
        retries.length > 0 && (armed.length === 0 || seed === 0 || random.next() < 0.5)
      if (isRetry) {
        const [retry] = retries.splice(seed === 0 ? 0 : random.below(retries.length), 1) as [Turn]
        if (run.isEnabled(retry)) run.take(retry)
        continue
      }
      // Without timers only retries can help, so the run is over once they change nothing.
      if (armed.length === 0 && timeouts % timeoutsPerRetry === 0) {
        if (idleState === `${run.locals.join()} ${run.history}`)
          return streak ? 'progress' : 'stall'
        idleState = `${run.locals.join()} ${run.history}`
      }
      if (armed.length > 0) {
        hasProgress ||= streak?.extend(deadlines, armed) ?? false
        // In a random order, a timer that endangers the condition might happen not to fire during the streak.
        run.take(seed === 0 || streak ? deadlines.next(armed) : random.pick(armed))
      }
      timeouts += 1
      if (timeouts % timeoutsPerRetry === 0) retries = [...this.#retries]
    }
    hasProgress ||= streak?.hasManyTimeouts ?? false
    if (hasProgress) this.maxRunSteps = Math.max(this.maxRunSteps, this.steps - before)
    return hasProgress || run.thrown !== undefined ? 'progress' : 'out of steps'
  }

  /** Finds the shortest sequence of events that the second half of the run repeats, whatever their contents. */
  #firstLoop(steps: readonly ContinuedStep[]): LoopingSteps | undefined {
    const { envelopes, commands } = this.#setup.world
    const events = steps.map(({ slot, event }) => {
      // Each request that a client chooses is a new event.
      if (kindOf(event) === 'propose' && argumentOf(event) >= commands.length) return mix(slot, -1)
      if (kindOf(event) !== 'deliver') return mix(slot, event)
      const envelope = argumentOf(event)
      return mixText(mix(slot, envelopes.from(envelope)), envelopes.kindOf(envelope))
    })
    for (let period = 1; period * minRepeats <= events.length; period += 1) {
      let lasso = events.length - period
      while (lasso > 0 && events[lasso - 1] === events[lasso - 1 + period]) lasso -= 1
      const repeated = events.length - lasso
      if (repeated >= lasso && repeated >= period * minRepeats)
        return { steps: steps.slice(0, lasso + period), lasso }
    }
    return undefined
  }
}
