import type { History, Operation } from '../history.ts'
import { keepsClientOrder, type Predecessors } from './client-order.ts'
import { impossible, type Specification } from './model.ts'

/**
 * Asserts that `order` is a linearization: it has every completed operation, has none twice, respects real
 * time and program order, and every operation is legal at its position.
 */
export function checkWitness(
  operations: History<unknown, unknown>,
  specification: Specification,
  order: readonly number[],
  predecessors?: Predecessors,
): void {
  if (!keepsClientOrder(order, predecessors)) {
    throw new Error('the linearization found is invalid: it breaks the order of a client')
  }
  const placed = new Uint8Array(operations.length)
  let state = specification.initial
  let lastCall = Number.NEGATIVE_INFINITY
  for (const number of order) {
    const { call, return: returned } = operations[number] as Operation<unknown, unknown>
    lastCall = Math.max(lastCall, call)
    state = specification.step(state, number)
    const isLate = returned !== undefined && returned < lastCall
    if (placed[number] === 1 || state === impossible || isLate) throw wrong(number)
    placed[number] = 1
  }
  const left = operations.findIndex((operation, n) => operation.return !== undefined && !placed[n])
  if (left >= 0) throw wrong(left)
}

function wrong(operation: number): Error {
  return new Error(
    `the linearization found is invalid: operation ${operation} cannot be where it is`,
  )
}
