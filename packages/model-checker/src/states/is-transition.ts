import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { argumentOf, kindOf, type LocalEvent } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'

/**
 * Whether an outcome of a step counts as a transition. If ignored messages are kept, a step that changes
 * nothing and sends nothing is not a transition, unless the history records its request or its result: a read that a
 * node serves locally changes nothing, but can still be stale.
 * @param local the node's state before the step
 */
export function isTransition<N extends AnyNode>(
  { ignored, histories }: SearchSetup<N>,
  node: NodeId,
  local: number,
  event: LocalEvent,
  outcome: StepOutcome,
): boolean {
  const { thrown, next, sent, invoked, outputs, replies } = outcome
  if (ignored === 'consumed' || thrown !== undefined || next !== local || sent.length > 0)
    return true
  if (!histories || (!invoked && outputs.length === 0 && replies.length === 0)) return false
  return histories.leavesTrace(node, kindOf(event) === 'deliver' ? argumentOf(event) : -1, outcome)
}
