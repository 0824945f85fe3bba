import type { Execution, Operation, Operations } from '../execution.ts'
import { op } from '../opcodes.ts'
import { fail } from '../script-errors.ts'

/** Replaces the number on top. */
function unary(compute: (a: number) => number | boolean): Operation {
  return (execution) => {
    const [a] = takeNumbers(execution, 1) as [number]
    execution.stack.pushNumber(Number(compute(a)))
  }
}

/** Replaces the two numbers on top, of which `b` is the upper. */
function binary(compute: (a: number, b: number) => number | boolean): Operation {
  return (execution) => {
    const [a, b] = takeNumbers(execution, 2) as [number, number]
    execution.stack.pushNumber(Number(compute(a, b)))
  }
}

function takeNumbers(execution: Execution, count: number): number[] {
  return execution.stack.take(count).map((item) => execution.numberOf(item))
}

export const arithmeticOperations: Operations = {
  [op['1ADD']]: unary((a) => a + 1),
  [op['1SUB']]: unary((a) => a - 1),
  [op.NEGATE]: unary((a) => -a),
  [op.ABS]: unary(Math.abs),
  [op.NOT]: unary((a) => a === 0),
  [op['0NOTEQUAL']]: unary((a) => a !== 0),

  [op.ADD]: binary((a, b) => a + b),
  [op.SUB]: binary((a, b) => a - b),
  [op.BOOLAND]: binary((a, b) => a !== 0 && b !== 0),
  [op.BOOLOR]: binary((a, b) => a !== 0 || b !== 0),
  [op.NUMEQUAL]: binary((a, b) => a === b),
  [op.NUMNOTEQUAL]: binary((a, b) => a !== b),
  [op.LESSTHAN]: binary((a, b) => a < b),
  [op.GREATERTHAN]: binary((a, b) => a > b),
  [op.LESSTHANOREQUAL]: binary((a, b) => a <= b),
  [op.GREATERTHANOREQUAL]: binary((a, b) => a >= b),
  [op.MIN]: binary(Math.min),
  [op.MAX]: binary(Math.max),

  [op.NUMEQUALVERIFY]: (execution) => {
    const [a, b] = takeNumbers(execution, 2)
    if (a !== b) fail('NUMEQUALVERIFY')
  },
  [op.WITHIN]: (execution) => {
    const [value, min, above] = takeNumbers(execution, 3) as [number, number, number]
    execution.stack.pushBoolean(value >= min && value < above)
  },
}
