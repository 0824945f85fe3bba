import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { StateSpace } from '../states/state-space.ts'
import type { Step } from '../world/step.ts'
import type { SearchStack } from './search-stack.ts'

/** The events that led to a state on the stack. Each is recovered by expanding the state before it again. */
export function stackPath<N extends AnyNode>(
  space: StateSpace<N>,
  stack: SearchStack<N>,
  index: number,
): Step[] {
  return stack.pathTo(index).map((at) => stepTo(space, stack, at))
}

function stepTo<N extends AnyNode>(
  space: StateSpace<N>,
  stack: SearchStack<N>,
  index: number,
): Step {
  let found: Step | undefined
  stack.closed = true
  space.expand(stack.parents[index] as number, {
    reached: () => {
      if (stack.isLatest(index)) found ??= space.step()
    },
    threw: () => {},
  })
  stack.closed = false
  if (!found) throw new Error(`no step leads to state ${index} of the stack`)
  return found
}
