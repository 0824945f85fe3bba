import { pluralize, timeSpan } from '@quorate/primitives/quantity'
import { goalsOf } from '@quorate/properties/specification/goals'
import { MonitorChecker } from '@quorate/properties/specification/monitor-checker'
import type { Checker, CheckerContext, LivenessGoal, Micros, Protocol } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Plan } from '../plan/plan.ts'
import type { Liveness, Progress } from './progress.ts'
import { isSelected, membersOf } from './properties.ts'

/** While a goal is not open, its conditions are tested at an interval that grows by one for this many steps. */
const stepsPerInterval = 1_000

/** A goal that must stay true has to do so for this share of the bound of liveness. */
const streakShare = 0.25

/** The watchers of a run's goals. A run that lists its steps has no liveness. */
export function goalWatchersOf(
  plan: Plan,
  progress: Progress,
  getSimulator: () => Simulator,
): GoalWatcher[] {
  return (plan.steps ? [] : goalsOf(plan.protocol))
    .filter(({ property }) => isSelected(plan, property))
    .map((goal) => new GoalWatcher(goal, plan.protocol, membersOf(plan), progress, getSimulator))
}

/**
 * Follows a goal through a run. From the end of the faults on, a state that satisfies `whenever` opens it, and one
 * that satisfies `eventually` closes it. A goal that is open when the run would end must close within the bound of
 * liveness, while the clients start nothing new. A goal that must stay true never closes. The run waits until it has
 * been true for a while, and it must not be false once the bound has passed.
 */
export class GoalWatcher {
  readonly property: string
  /** They observe the simulator like checkers, but never end a run. */
  readonly observers: readonly Checker[]
  readonly #goal: LivenessGoal
  readonly #state: unknown
  readonly #progress: Progress
  readonly #getSimulator: () => Simulator
  /** The number of times that the goal was demanded. */
  #demands = 0
  #openedMicros: Micros | undefined = undefined
  /** When the run began to wait for the goal. */
  #awaitedMicros: Micros | undefined = undefined
  /** For a goal that must stay true: since when it has been true, how often it became false again, and when it last did. */
  #trueSinceMicros: Micros | undefined = undefined
  #relapses = 0
  #relapseMicros: Micros = 0
  #steps = 0
  #nextTest = 0

  /** @param getSimulator is called only once the run has begun */
  constructor(
    goal: LivenessGoal,
    protocol: Protocol,
    context: Pick<CheckerContext, 'nodes' | 'byzantine'>,
    progress: Progress,
    getSimulator: () => Simulator,
  ) {
    const { property } = goal
    const monitor = new MonitorChecker(goal, protocol, context)
    const stepped = () => this.#stepped()
    this.property = property
    this.observers = [monitor, { property, kind: 'liveness', violation: undefined, stepped }]
    this.#goal = goal
    this.#state = monitor.state
    this.#progress = progress
    this.#getSimulator = getSimulator
  }

  /** Called when the run would end. Returns how much longer it has to wait for the goal at most. */
  remainingMicros(): Micros {
    const { nowMicros } = this.#getSimulator()
    this.#test()
    this.#awaitedMicros ??= nowMicros
    if (this.#openedMicros === undefined) return 0
    const { boundMicros } = this.#progress
    const untilMicros =
      this.#trueSinceMicros === undefined
        ? this.#awaitedMicros + boundMicros
        : this.#trueSinceMicros + Math.ceil(boundMicros * streakShare)
    return Math.max(0, untilMicros - nowMicros)
  }

  liveness(): Liveness {
    const evidence = examined(this.#demands, 'state that demands it', 'states that demand it')
    const openedMicros = this.#openedMicros
    if (openedMicros === undefined || this.#trueSinceMicros !== undefined)
      return { examined: evidence }
    const { nowMicros } = this.#getSimulator()
    const sinceMicros = this.#awaitedMicros ?? nowMicros
    const symptom = this.#symptom(openedMicros)
    return { examined: evidence, stall: { symptom, micros: nowMicros - sinceMicros, sinceMicros } }
  }

  #symptom(openedMicros: Micros): string {
    if (this.#relapses > 0)
      return `the goal became false again ${pluralize(this.#relapses, 'time')}, last at ${timeSpan(this.#relapseMicros)}, so it did not stabilize`
    return this.#goal.whenever
      ? `'whenever' held at ${timeSpan(openedMicros)}, but 'eventually' did not follow`
      : 'the goal was not reached'
  }

  /** To miss a state that opens the goal only loses evidence. To miss one that closes it would be a false alarm. */
  #stepped(): void {
    this.#steps += 1
    if (this.#openedMicros === undefined && this.#steps < this.#nextTest) return
    this.#nextTest = this.#steps + Math.ceil(this.#steps / stepsPerInterval)
    this.#test()
  }

  #test(): void {
    if (!this.#progress.marked) {
      this.#openedMicros = this.#awaitedMicros = this.#trueSinceMicros = undefined
      this.#steps = this.#nextTest = this.#relapses = 0
      return
    }
    // Otherwise two goals that are open in turn would keep the run waiting until the bound.
    if (this.#awaitedMicros !== undefined && this.#openedMicros === undefined) return
    const simulator = this.#getSimulator()
    const view = {
      nodes: simulator.correct(),
      roles: simulator.hosts[0]?.roles,
      state: this.#state,
    }
    if (this.#openedMicros === undefined) {
      if (this.#goal.whenever?.(view) === false) return
      this.#demands += 1
      this.#openedMicros = simulator.nowMicros
    }
    const isTrue = this.#goal.eventually(view)
    if (this.#goal.staysTrue) this.#noteStreak(isTrue, simulator.nowMicros)
    else if (isTrue) this.#openedMicros = undefined
  }

  #noteStreak(isTrue: boolean, nowMicros: Micros): void {
    const isTooLate = nowMicros >= (this.#awaitedMicros ?? nowMicros) + this.#progress.boundMicros
    if (isTrue && !isTooLate) this.#trueSinceMicros ??= nowMicros
    if (isTrue || this.#trueSinceMicros === undefined) return
    this.#trueSinceMicros = undefined
    this.#relapses += 1
    this.#relapseMicros = nowMicros
  }
}
