import type { Value, ValueNames } from '../kit/values.ts'

/** Sam's two payments are the two values of every scene. */
export const payees: ValueNames = { A: 'Ann', B: 'Ben' }

export const otherPayment = (value: Value): Value => (value === 'A' ? 'B' : 'A')
