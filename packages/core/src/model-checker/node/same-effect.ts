import type { StepWay } from './step-outcome.ts'

/** Whether two outcomes of a step are indistinguishable. */
export function sameEffect(left: StepWay, right: StepWay): boolean {
  return (
    left.next === right.next &&
    left.thrown === right.thrown &&
    left.sent.length === right.sent.length &&
    left.sent.every((envelope, i) => envelope === right.sent[i]) &&
    saidOf(left) === saidOf(right)
  )
}

/** A step's outputs and replies, as text for comparison. */
function saidOf({ outputs, replies }: StepWay): string {
  return JSON.stringify([outputs, replies])
}
