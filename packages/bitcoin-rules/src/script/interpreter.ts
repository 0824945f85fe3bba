import { equalBytes } from '@quorate/primitives/equal-bytes'
import type { Execution, Operations } from './execution.ts'
import { type Instruction, instructionAt } from './instructions.ts'
import { isDisabled, op } from './opcodes.ts'
import { arithmeticOperations } from './operations/arithmetic-operations.ts'
import { hashOperations } from './operations/hash-operations.ts'
import { lockTimeOperations } from './operations/lock-time-operations.ts'
import { signatureOperations } from './operations/signature-operations.ts'
import { stackOperations } from './operations/stack-operations.ts'
import { isShortestPush } from './pushes.ts'
import { fail } from './script-errors.ts'
import { isTrue } from './script-number.ts'
import { maxScriptBytes } from './script-pubkey.ts'

/** The maximum size of a stack item. */
const maxItemBytes = 520
/** The maximum number of items on both stacks together. */
export const maxStackItems = 1_000

const operations: Operations = {
  [op.VERIFY]: ({ stack }) => {
    if (!isTrue(stack.pop())) fail('VERIFY')
  },
  [op.RETURN]: () => fail('OP_RETURN'),
  [op.EQUAL]: ({ stack }) => {
    const [a, b] = stack.take(2) as [Uint8Array, Uint8Array]
    stack.pushBoolean(equalBytes(a, b))
  },
  [op.EQUALVERIFY]: ({ stack }) => {
    const [a, b] = stack.take(2) as [Uint8Array, Uint8Array]
    if (!equalBytes(a, b)) fail('EQUALVERIFY')
  },
  ...stackOperations,
  ...arithmeticOperations,
  ...hashOperations,
  ...lockTimeOperations,
  ...signatureOperations,
}

/** Runs a script to its end (EvalScript in Bitcoin Core). Throws a `ScriptFault` if it fails. */
export function run(execution: Execution): void {
  const { script, stack, alternativeStack, conditions, version } = execution
  if (version !== 'tapscript' && script.length > maxScriptBytes) fail('SCRIPT_SIZE')
  let offset = 0
  for (let index = 0; offset < script.length; index += 1) {
    const instruction = instructionAt(script, offset) ?? fail('BAD_OPCODE')
    step(execution, instruction, index)
    if (stack.size + alternativeStack.length > maxStackItems) fail('STACK_SIZE')
    offset = instruction.end
  }
  if (conditions.depth > 0) fail('UNBALANCED_CONDITIONAL')
}

/** @param index how many instructions come before this one */
function step(execution: Execution, { opcode, data, end }: Instruction, index: number): void {
  const { script, stack, conditions, version, flags } = execution
  // These limits also apply to skipped instructions.
  if (end - data > maxItemBytes) fail('PUSH_SIZE')
  if (opcode > op[16]) execution.countOperations(1)
  if (isDisabled(opcode)) fail('DISABLED_OPCODE')
  if (opcode === op.CODESEPARATOR && version === 'legacy' && flags.has('CONST_SCRIPTCODE')) {
    fail('OP_CODESEPARATOR')
  }
  if (opcode >= op.IF && opcode <= op.ENDIF) return branch(execution, opcode)
  if (!conditions.allTaken) return

  if (opcode <= op.PUSHDATA4) {
    const item = script.subarray(data, end)
    if (flags.has('MINIMALDATA') && !isShortestPush(opcode, item)) fail('MINIMALDATA')
    stack.push(item)
  } else if (opcode <= op[16] && opcode !== op.RESERVED) {
    stack.pushNumber(opcode - op[1] + 1)
  } else if (opcode === op.CODESEPARATOR) {
    execution.codeStart = end
    execution.codeSeparator = index
  } else {
    const operation = operations[opcode] ?? fail('BAD_OPCODE')
    operation(execution)
  }
}

/** OP_IF, OP_NOTIF, OP_ELSE, OP_ENDIF: they also run in skipped branches, or those would never end. */
function branch(execution: Execution, opcode: number): void {
  const { conditions } = execution
  if (opcode === op.IF || opcode === op.NOTIF) {
    // A skipped branch does not evaluate its condition.
    const taken = conditions.allTaken && takeCondition(execution) === (opcode === op.IF)
    conditions.enter(taken)
    return
  }
  if (opcode !== op.ELSE && opcode !== op.ENDIF) fail('BAD_OPCODE')
  if (conditions.depth === 0) fail('UNBALANCED_CONDITIONAL')
  if (opcode === op.ELSE) conditions.toggle()
  else conditions.leave()
}

function takeCondition({ stack, version, flags }: Execution): boolean {
  if (stack.size === 0) fail('UNBALANCED_CONDITIONAL')
  const condition = stack.pop()
  // Otherwise anyone could malleate the encoding of "true" in a witness.
  const isMinimal = condition.length === 0 || (condition.length === 1 && condition[0] === 1)
  if (!isMinimal && version === 'tapscript') fail('TAPSCRIPT_MINIMALIF')
  if (!isMinimal && version === 'witness' && flags.has('MINIMALIF')) fail('MINIMALIF')
  return isTrue(condition)
}

/** Runs a witness script, which must leave exactly one true item on the stack. */
export function runInWitness(execution: Execution): void {
  const { stack } = execution
  if (stack.items.some((item) => item.length > maxItemBytes)) fail('PUSH_SIZE')
  run(execution)
  if (stack.size !== 1) fail('CLEANSTACK')
  if (!isTrue(stack.top)) fail('EVAL_FALSE')
}
