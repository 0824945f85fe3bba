import { sqrt } from '@quorate/primitives/exact-math'

/** A measured number. */
export interface Measured {
  readonly value: number
  /** Half the width of its 95% confidence interval. */
  readonly margin: number
}

export function difference(left: Measured, right: Measured): Measured {
  return { value: left.value - right.value, margin: combined(left.margin, right.margin) }
}

export function ratio(left: Measured, right: Measured): Measured {
  const value = left.value / right.value
  return { value, margin: combined(left.margin, value * right.margin) / Math.abs(right.value) }
}

const combined = (left: number, right: number) => sqrt(left * left + right * right)
