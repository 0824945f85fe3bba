import type { Execution } from './execution.ts'
import { maxItem, run } from './interpreter.ts'
import { fail } from './script-fault.ts'
import { isTrue } from './script-number.ts'

/** Runs a script of a witness, which must leave nothing but one item that is true. */
export function runInWitness(execution: Execution): void {
  const { stack } = execution
  if (stack.items.some((item) => item.length > maxItem)) fail('PUSH_SIZE')
  run(execution)
  if (stack.size !== 1) fail('CLEANSTACK')
  if (!isTrue(stack.top)) fail('EVAL_FALSE')
}
