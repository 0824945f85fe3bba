import {
  lockTimeThreshold,
  relativeLockCountsTime,
  relativeLockDisabled,
  relativeLockMask,
} from '../../lock-time.ts'
import { finalSequence } from '../../transaction.ts'
import type { TransactionInput } from '../../transaction-fields.ts'
import type { Execution, Operations } from '../execution.ts'
import { op } from '../opcodes.ts'
import { fail } from '../script-errors.ts'

/** Five bytes, so that there are lock times after 2038. */
const lockTimeBytes = 5

/**
 * OP_CHECKLOCKTIMEVERIFY (BIP65): the transaction's lock time must be enabled and at least the top stack
 * item. A separate rule checks that the lock time has passed.
 */
function checkLockTime(execution: Execution): void {
  const { transaction, index } = execution.input
  const required = numberOnTop(execution)
  const { lockTime } = transaction
  // Heights are not compared with times.
  const sameKind = required < lockTimeThreshold === lockTime < lockTimeThreshold
  const inForce = transaction.inputs[index]?.sequence !== finalSequence
  if (!sameKind || required > lockTime || !inForce) fail('UNSATISFIED_LOCKTIME')
}

/**
 * OP_CHECKSEQUENCEVERIFY (BIP112): the input's relative lock time must be at least the top stack item. A
 * separate rule checks the coin's age (BIP68).
 */
function checkSequence(execution: Execution): void {
  const { transaction, index } = execution.input
  const required = numberOnTop(execution)
  if ((required & relativeLockDisabled) !== 0) return
  const { sequence } = transaction.inputs[index] as TransactionInput
  const inForce = transaction.version >= 2 && (sequence & relativeLockDisabled) === 0
  const sameKind = ((required ^ sequence) & relativeLockCountsTime) === 0
  const isEnough = (required & relativeLockMask) <= (sequence & relativeLockMask)
  if (!inForce || !sameKind || !isEnough) fail('UNSATISFIED_LOCKTIME')
}

/** The number stays on the stack, because both opcodes used to be NOPs. */
function numberOnTop(execution: Execution): number {
  const number = execution.numberOf(execution.stack.top, lockTimeBytes)
  return number < 0 ? fail('NEGATIVE_LOCKTIME') : number
}

function nop(): void {}

function upgradableNop({ flags }: Execution): void {
  if (flags.has('DISCOURAGE_UPGRADABLE_NOPS')) fail('DISCOURAGE_UPGRADABLE_NOPS')
}

/** The NOP opcodes, including the two that soft forks have redefined. */
export const lockTimeOperations: Operations = {
  [op.NOP]: nop,
  [op.CHECKLOCKTIMEVERIFY]: (execution) => {
    if (execution.flags.has('CHECKLOCKTIMEVERIFY')) checkLockTime(execution)
  },
  [op.CHECKSEQUENCEVERIFY]: (execution) => {
    if (execution.flags.has('CHECKSEQUENCEVERIFY')) checkSequence(execution)
  },
  [op.NOP1]: upgradableNop,
  [op.NOP4]: upgradableNop,
  [op.NOP5]: upgradableNop,
  [op.NOP6]: upgradableNop,
  [op.NOP7]: upgradableNop,
  [op.NOP8]: upgradableNop,
  [op.NOP9]: upgradableNop,
  [op.NOP10]: upgradableNop,
}
