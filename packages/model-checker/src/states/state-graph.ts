import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Step } from '../world/step.ts'
import type { StateSpace } from './state-space.ts'

/** The state graph of a finished search, for traversing it again. */
export interface StateGraph<N extends AnyNode> {
  /** @internal */
  readonly setup: SearchSetup<N>
  /** @internal */
  readonly space: StateSpace<N>
  /** Whether the state was expanded. It was not if the state constraint or a bound cut it off. */
  isExplored(state: number): boolean
  /** The events on a path to the state. It is a shortest path if the search was breadth first. */
  pathTo(state: number): readonly Step[]
}
