import { faultyAfterCrash, recoversFromDisk } from '@quorate/properties/specification/goals'
import type { AnyNode, LivenessGoal, Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { verdictOfSearch } from '@quorate/protocol-api/contract/verdict'
import { minimalSets } from '@quorate/protocol-api/system-model/needed-nodes'
import { nodesThat, tolerates } from '@quorate/protocol-api/system-model/node-faults'
import { kindOf } from '../node/local-event.ts'
import type { Exploration } from '../search/exploration.ts'
import type { StateGraph } from '../states/state-graph.ts'
import { ClientProgress } from './client-progress.ts'
import { Components } from './components.ts'
import { type Situation, situationOf, stayingDownForGoals } from './fair-run.ts'
import { GoalConditions, type VisibleState } from './goal-conditions.ts'
import {
  type LivenessResult,
  type LivenessViolation,
  livenessAssumption,
  needsByzantineNode,
} from './liveness.ts'
import { progressTowards } from './progress.ts'
import { type Progress, quickEffort, Stalls } from './stalls.ts'

/** A dead end takes about as long as this many states of the graph. */
const statesPerDeadEnd = 100
/** The runs of a goal that must stay true go on after they have reached it, so they get this many times the steps. */
const staysTrueFactor = 10

/** The bits of what is known about a state. */
const isEvaluated = 1
const isDemanded = 2
const isReached = 4
const isOpen = (values: number) => (values & (isDemanded | isReached)) === isDemanded

/**
 * Checks a declared goal in every state of a finished exploration. A state is open if it satisfies `whenever` and
 * not `eventually`. From each, some run without faults must reach the goal. The graph shows that for most. The
 * others lead to a dead end, from which the run is continued beyond the bounds, as the deep search continues its runs.
 * A goal that must stay true is open even where it is true, so only the runs from the dead ends decide it.
 */
export class GoalCheck<N extends AnyNode> {
  readonly #property: string
  readonly #staysTrue: boolean
  readonly #protocol: Protocol<N>
  readonly #graph: StateGraph<N>
  readonly #conditions: GoalConditions<N> | ClientProgress<N>
  readonly #components: Components
  readonly #stalls: Stalls<N>
  readonly #demand: (state: VisibleState) => Progress | undefined
  readonly #maxSteps: number
  /** By state. A state is looked at once for each transition to it. */
  readonly #values: Uint8Array
  /** The states in which the goal is demanded. */
  #demanding = 0
  #isWhole = false
  #continued = 0
  #isUndecided = false
  #violation: LivenessViolation | undefined = undefined

  /**
   * @param goal `progress` stands for the progress that the protocol's model demands
   * @param maxSteps the limit on the steps of all runs beyond the bounds
   */
  constructor(
    exploration: Exploration<N>,
    protocol: Protocol<N>,
    goal: LivenessGoal<N> | 'progress',
    maxSteps = Number.POSITIVE_INFINITY,
  ) {
    this.#property = goal === 'progress' ? goal : goal.property
    this.#staysTrue = goal !== 'progress' && goal.staysTrue === true
    this.#protocol = protocol
    this.#maxSteps = this.#staysTrue ? staysTrueFactor * maxSteps : maxSteps
    this.#graph = exploration.graph()
    const { setup, space } = this.#graph
    if (goal === 'progress') {
      const clients = new ClientProgress(protocol, setup)
      this.#conditions = clients
      this.#demand = (state) => clients.from(state)
    } else {
      this.#conditions = new GoalConditions(setup, goal)
      const progress = progressTowards(this.#conditions, setup)
      this.#demand = () => progress
    }
    this.#stalls = new Stalls(setup)
    this.#values = new Uint8Array(space.states.count)
    this.#components = new Components(
      space.states.count,
      (state, visit) => this.#expand(state, visit),
      (state) => {
        const values = this.#valuesAt(state)
        if (values & isDemanded) this.#demanding += 1
        return !isOpen(values)
      },
    )
  }

  /** Does about this much work, in states. Returns whether work remains. */
  advance(states: number): boolean {
    const { deadEnds } = this.#components
    if (!this.#isWhole) {
      this.#isWhole = !this.#components.advance(states)
      if (this.#isWhole) deadEnds.sort((left, right) => left.first - right.first)
      return true
    }
    for (let done = 0; done < states; done += statesPerDeadEnd) {
      const deadEnd = deadEnds[this.#continued]
      this.#isUndecided ||= deadEnd !== undefined && this.#stalls.steps > this.#maxSteps
      if (!deadEnd || this.#violation || this.#isUndecided) return false
      this.#continueFrom(deadEnd.first)
      this.#continued += 1
    }
    return true
  }

  progress(): { readonly visited: number; readonly states: number } {
    return { visited: this.#components.visited, states: this.#graph.space.states.count }
  }

  result(): LivenessResult {
    const { goals, hopeless, count, deadEnds, detours } = this.#components
    const needed = this.#conditions instanceof ClientProgress ? this.#conditions.neededNodes : []
    const isDone = this.#isWhole && this.#continued === deadEnds.length && !this.#isUndecided
    return {
      property: this.#property,
      verdict: verdictOfSearch(this.#violation, isDone, this.#graph.space.states.count),
      ...(this.#isUndecided && { stepLimit: this.#stalls.steps }),
      assumption: livenessAssumption,
      ...(needed.length > 0 && { neededNodes: minimalSets(needed) }),
      states: this.#demanding,
      goalStates: goals,
      statesWithoutGoal: hopeless,
      components: count,
      deadEnds: { count: deadEnds.length, longestContinuation: this.#stalls.maxRunSteps },
      detours: { count: detours.length, example: undefined },
      violation: this.#violation,
    }
  }

  #continueFrom(state: number): void {
    const { setup, space } = this.#graph
    const start = situationOf(setup, space, state)
    this.#continueRun(state, { ...start, stayingDown: this.#stayingDownIn(start.locals) })
    // If the bound on restarts is used up, the graph lacks the state after the next restart.
    const mayLackRestart = !setup.roleFaults && setup.budgets.restarts.word !== undefined
    if (mayLackRestart && !this.#violation) this.#continueRun(state, start)
  }

  /** Without roles, only a declared goal must outlast nodes that could restart. */
  #stayingDownIn(locals: readonly number[]): readonly number[] | undefined {
    const { setup } = this.#graph
    return this.#conditions instanceof GoalConditions
      ? stayingDownForGoals(setup, locals)
      : setup.roleFaults?.stayingDown(locals)
  }

  #continueRun(state: number, start: Situation): void {
    const progress = this.#demand(start)
    if (!progress || this.#stalls.mayProgress(start, progress, quickEffort)) return
    const outcome = this.#stalls.outcomeFrom(start, progress)
    if (outcome === 'progress') return
    if (outcome === 'undecided') this.#isUndecided = true
    else {
      const { message } = outcome
      const path = this.#graph.pathTo(state)
      this.#violation = { property: this.#property, message, nodes: [], path, cycle: [] }
    }
  }

  #valuesAt(state: number): number {
    this.#values[state] ||= this.#evaluate(state)
    return this.#values[state]
  }

  #evaluate(state: number): number {
    const locals = this.#localsOf(state)
    const history = this.#graph.space.history(state)
    const { whenever, eventually } = this.#conditions.at({ locals, history })
    const demanded = whenever && this.#isWithinModel(state, locals) ? isDemanded : 0
    return isEvaluated | demanded | (eventually && !this.#staysTrue ? isReached : 0)
  }

  #localsOf(state: number): number[] {
    const { setup, space } = this.#graph
    return setup.world.nodes.map((slot) => space.local(state, slot))
  }

  /** A world may have more faults than the protocol promises to outlast, since they do not concern safety. */
  #isWithinModel(state: number, locals: readonly number[]): boolean {
    const { space, setup } = this.#graph
    const { budgets, byzantine, nodes, roleFaults } = setup
    const { channels, resilience } = this.#protocol
    if (!channelFaultsOf({ channels }).lose && space.used(state, budgets.losses) > 0) return false
    const down = setup.world.nodes.filter((slot) => !nodes[slot]?.isUp(locals[slot] as number))
    if (roleFaults) return roleFaults.promisesProgress(locals) && this.#outlastsCrashes(state, down)
    const recovers = recoversFromDisk(this.#protocol) && setup.bounds.restarts !== 0
    const crashed = recovers ? 0 : Math.max(down.length, space.used(state, budgets.crashes))
    return crashed + byzantine.nodes.length <= resilience.maximumFaulty(locals.length)
  }

  /** With roles, a model demands progress only if the roles tolerate the nodes that have lost their state. */
  #outlastsCrashes(state: number, down: readonly number[]): boolean {
    if (this.#conditions instanceof GoalConditions) return true
    const { space, setup } = this.#graph
    const { length } = setup.world.nodes
    const restarts = space.used(state, setup.budgets.crashes) - down.length
    const up = nodesThat('recover', this.#protocol, length).filter((node) => !down.includes(node))
    // A state does not tell which nodes have restarted. The nodes of a role are adjacent, so this tries each role.
    return [...up.keys(), up.length].every((first) => {
      const crashed = [...down, ...up.slice(first, first + restarts)]
      const faulty = faultyAfterCrash(this.#protocol as never, length, crashed)
      return tolerates(this.#protocol, length, [...setup.byzantine.nodes, ...faulty])
    })
  }

  /** Visits the successors of an open state that are open too or satisfy the goal, by events that cannot be withheld. */
  #expand(state: number, visit: (next: number) => void): void {
    const { setup, space } = this.#graph
    if (!isOpen(this.#valuesAt(state)) || !this.#graph.isExplored(state)) return
    const reached = (next: number) => {
      const [slot, event] = space.localStep()
      if (typeof event === 'string' || needsByzantineNode(setup, space)) return
      const kind = kindOf(event)
      // Clients start nothing new. What they must finish is left to the runs beyond the bounds.
      if (kind === 'crash' || kind === 'propose') return
      if (kind === 'restart' && this.#stayingDownIn(this.#localsOf(state))?.includes(slot)) return
      if (this.#valuesAt(next) & (isDemanded | isReached)) visit(next)
    }
    space.expand(state, { reached, threw: () => {} })
  }
}
