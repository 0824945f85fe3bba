import type { AnyNode, Goal, GoalView, LivenessGoal } from '@quorate/protocol-api'
import { liveNodes } from '../setup/live-nodes.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { VectorTable } from '../tables/vector-table.ts'
import { specificationStateIn } from '../world/specification-history.ts'
import type { Situation } from './fair-run.ts'

/** The part of a global state that a goal can see. */
export type VisibleState = Pick<Situation, 'locals' | 'history'>

/** Evaluates the conditions of a goal, once for each distinct view. */
export class GoalConditions<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #goal: LivenessGoal<N>
  /** The index of the goal's state in a history; −1 if it has none. */
  readonly #stateIndex: number
  readonly #views = new VectorTable()
  /** By view. */
  readonly #values: { readonly whenever: boolean; readonly eventually: boolean }[] = []

  constructor(setup: SearchSetup<N>, goal: LivenessGoal<N>) {
    this.#setup = setup
    this.#goal = goal
    this.#stateIndex = setup.specification?.indexOf(goal.property) ?? -1
  }

  get staysTrue(): boolean {
    return this.#goal.staysTrue === true
  }

  at({ locals, history = 0 }: VisibleState): {
    readonly whenever: boolean
    readonly eventually: boolean
  } {
    const { nodes, world } = this.#setup
    const { length } = world.nodes
    const words = this.#views.reserve(length + 1)
    const { end } = this.#views
    for (let slot = 0; slot < length; slot += 1)
      words[end + slot] = nodes[slot]?.appearanceOf(locals[slot] as number) as number
    words[end + length] = this.#stateIndex < 0 ? 0 : history
    const id = this.#views.enter(length + 1)
    this.#values[id] ??= this.#evaluate({
      nodes: liveNodes(this.#setup, (slot) => locals[slot]),
      roles: world.roles,
      state: this.#stateIn(history),
    })
    return this.#values[id]
  }

  #stateIn(history: number): unknown {
    if (this.#stateIndex < 0) return this.#goal.initial ?? {}
    return specificationStateIn(this.#setup.histories?.at(history)).states[this.#stateIndex]
  }

  #evaluate(view: GoalView<N>) {
    // The goal needs a time that this world does not have, so nothing is demanded.
    if (view.state === null) return { whenever: false, eventually: true }
    return {
      whenever: this.#goal.whenever?.(view) ?? true,
      eventually: this.#goal.eventually(view),
    }
  }
}

/** Whether the correct nodes that are up have reached a goal that depends on them alone. */
export function goalTest<N extends AnyNode>(setup: SearchSetup<N>, goal: Goal<N>) {
  const eventually = ({ nodes }: GoalView<N>) => goal.reached(nodes)
  const conditions = new GoalConditions(setup, { property: goal.property, eventually })
  return (state: VisibleState) => conditions.at(state).eventually
}
