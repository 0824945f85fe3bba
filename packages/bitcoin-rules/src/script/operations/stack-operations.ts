import type { Operation, Operations } from '../execution.ts'
import { op } from '../opcodes.ts'
import { fail } from '../script-errors.ts'
import { isTrue } from '../script-number.ts'

/** An opcode defined by its stack effect, with the top item last: `ab` to `ba` swaps two items. */
function effect(before: string, after: string): Operation {
  const indexes = Array.from(after, (name) => before.indexOf(name))
  return ({ stack }) => {
    const items = stack.take(before.length)
    for (const index of indexes) stack.push(items[index] as Uint8Array)
  }
}

/** OP_PICK and OP_ROLL: copies or moves the item at the given depth to the top. */
function fromBelow(moves: boolean): Operation {
  return (execution) => {
    const { stack } = execution
    if (stack.size < 2) fail('INVALID_STACK_OPERATION')
    const depth = execution.numberOf(stack.pop())
    if (depth < 0 || depth >= stack.size) fail('INVALID_STACK_OPERATION')
    const index = stack.size - 1 - depth
    stack.push(stack.items[index] as Uint8Array)
    if (moves) stack.items.splice(index, 1)
  }
}

export const stackOperations: Operations = {
  [op.DROP]: effect('a', ''),
  [op['2DROP']]: effect('ab', ''),
  [op.DUP]: effect('a', 'aa'),
  [op['2DUP']]: effect('ab', 'abab'),
  [op['3DUP']]: effect('abc', 'abcabc'),
  [op.NIP]: effect('ab', 'b'),
  [op.OVER]: effect('ab', 'aba'),
  [op['2OVER']]: effect('abcd', 'abcdab'),
  [op.ROT]: effect('abc', 'bca'),
  [op['2ROT']]: effect('abcdef', 'cdefab'),
  [op.SWAP]: effect('ab', 'ba'),
  [op['2SWAP']]: effect('abcd', 'cdab'),
  [op.TUCK]: effect('ab', 'bab'),

  [op.PICK]: fromBelow(false),
  [op.ROLL]: fromBelow(true),
  [op.IFDUP]: ({ stack }) => {
    if (isTrue(stack.top)) stack.push(stack.top)
  },
  [op.DEPTH]: ({ stack }) => stack.pushNumber(stack.size),
  [op.SIZE]: ({ stack }) => stack.pushNumber(stack.top.length),

  [op.TOALTSTACK]: ({ stack, alternativeStack }) => {
    alternativeStack.push(stack.pop())
  },
  [op.FROMALTSTACK]: ({ stack, alternativeStack }) =>
    stack.push(alternativeStack.pop() ?? fail('INVALID_ALTSTACK_OPERATION')),
}
