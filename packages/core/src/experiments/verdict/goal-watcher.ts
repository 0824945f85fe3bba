import { timeSpan } from '../../base/quantity.ts'
import { goalsOf } from '../../checkers/specification/goals.ts'
import { MonitorChecker } from '../../checkers/specification/monitor-checker.ts'
import type { Checker, CheckerContext, LivenessGoal, Micros, Protocol } from '../../model/index.ts'
import { examined } from '../../model/verdict.ts'
import type { World } from '../../simulator/world.ts'
import type { Plan } from '../plan/plan.ts'
import type { Liveness, Progress } from './progress.ts'
import { isSelected, membersOf } from './properties.ts'

/** While a goal is not open, its conditions are tested at an interval that grows by one for this many steps. */
const stepsPerInterval = 1_000

/** The watchers of a run's goals. A run that lists its steps has no liveness. */
export function goalWatchersOf(plan: Plan, progress: Progress, world: () => World): GoalWatcher[] {
  return (plan.steps ? [] : goalsOf(plan.protocol))
    .filter(({ property }) => isSelected(plan, property))
    .map((goal) => new GoalWatcher(goal, plan.protocol, membersOf(plan), progress, world))
}

/**
 * Follows a goal through a run. From the end of the faults on, a state that satisfies `whenever` opens it, and one
 * that satisfies `eventually` closes it. A goal that is open when the run would end must close within the bound of
 * liveness, while the clients start nothing new.
 */
export class GoalWatcher {
  readonly property: string
  /** They observe the world like checkers, but never end a run. */
  readonly observers: readonly Checker[]
  readonly #goal: LivenessGoal
  readonly #state: unknown
  readonly #progress: Progress
  readonly #world: () => World
  /** The number of times that the goal was demanded. */
  #demands = 0
  #openedMicros: Micros | undefined = undefined
  /** When the run began to wait for the goal. */
  #awaitedMicros: Micros | undefined = undefined
  #steps = 0
  #nextTest = 0

  /** @param world is called only once the run has begun */
  constructor(
    goal: LivenessGoal,
    protocol: Protocol,
    context: Pick<CheckerContext, 'nodes' | 'byzantine'>,
    progress: Progress,
    world: () => World,
  ) {
    const { property } = goal
    const monitor = new MonitorChecker(goal, protocol, context)
    const stepped = () => this.#stepped()
    this.property = property
    this.observers = [monitor, { property, kind: 'liveness', violation: undefined, stepped }]
    this.#goal = goal
    this.#state = monitor.state
    this.#progress = progress
    this.#world = world
  }

  /** Called when the run would end. Returns how much longer it has to wait for the goal at most. */
  remainingMicros(): Micros {
    const { nowMicros } = this.#world()
    this.#test()
    this.#awaitedMicros ??= nowMicros
    if (this.#openedMicros === undefined) return 0
    return Math.max(0, this.#awaitedMicros + this.#progress.boundMicros - nowMicros)
  }

  liveness(): Liveness {
    const evidence = examined(this.#demands, 'state that demands it', 'states that demand it')
    const openedMicros = this.#openedMicros
    if (openedMicros === undefined) return { examined: evidence }
    const { nowMicros } = this.#world()
    const sinceMicros = this.#awaitedMicros ?? nowMicros
    const symptom = this.#goal.whenever
      ? `'whenever' held at ${timeSpan(openedMicros)}, but 'eventually' did not follow`
      : 'the goal was not reached'
    return { examined: evidence, stall: { symptom, micros: nowMicros - sinceMicros, sinceMicros } }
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
      this.#openedMicros = this.#awaitedMicros = undefined
      this.#steps = this.#nextTest = 0
      return
    }
    // Otherwise two goals that are open in turn would keep the run waiting until the bound.
    if (this.#awaitedMicros !== undefined && this.#openedMicros === undefined) return
    const world = this.#world()
    const view = { nodes: world.correct(), state: this.#state }
    if (this.#openedMicros === undefined) {
      if (this.#goal.whenever?.(view) === false) return
      this.#demands += 1
      this.#openedMicros = world.nowMicros
    }
    if (this.#goal.eventually(view)) this.#openedMicros = undefined
  }
}
