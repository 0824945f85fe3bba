import { exp } from '@quorate/primitives/exact-math'

const stepsPerUnit = 64
const tableEnd = 8
const powers = Float64Array.from({ length: tableEnd * stepsPerUnit }, (_, step) =>
  exp(step / stepsPerUnit),
)
/** A bound on the estimate's relative error, which is about (1/64)^4 / 24. */
const maxError = 4e-9

/**
 * The integer nearest to `added + scale * exp(x)`, for non-negative arguments. A chain draws millions of such
 * latencies. A table lookup nearly always determines the integer, and `exp` is the fallback.
 */
export function roundedExp(added: number, scale: number, x: number): number {
  if (x < tableEnd) {
    const step = (x * stepsPerUnit) | 0
    const rest = x - step / stepsPerUnit
    const ofRest = 1 + rest + rest * rest * (0.5 + rest * (1 / 6))
    const estimate = added + 0.5 + scale * (powers[step] as number) * ofRest
    const rounded = Math.floor(estimate * (1 + maxError))
    if (rounded < estimate * (1 - maxError)) return rounded
  }
  return Math.floor(added + scale * exp(x) + 0.5)
}
