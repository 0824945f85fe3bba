import type { AnyNode } from '../../model/machine.ts'
import type { Setting } from '../setup/setting.ts'
import type { Step } from '../world/step.ts'
import type { StateSpace } from './state-space.ts'

/** The states that a search has seen, to go through them again. */
export interface StateGraph<N extends AnyNode> {
  readonly setting: Setting<N>
  readonly space: StateSpace<N>
  /** Whether the states after this one were explored. They were not if a constraint or a bound forbids it. */
  isExplored(state: number): boolean
  /** The events on a path to the state. It is a shortest path if the search was breadth first. */
  pathTo(state: number): readonly Step[]
}
