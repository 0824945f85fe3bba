import { sqrt } from '@quorate/primitives/exact-math'

/** The error that one step of the integration may have, in expected blocks. */
const tolerance = 0.002
/** A jump in the rate is located to within this part of an interval. */
const resolution = 1 / 1_000

/**
 * When the next block is found, if the rate changes while the miners wait. That happens if the difficulty depends on
 * the block's own timestamp. The block comes when the integral of the rate reaches `effort`.
 * @param rateAt the expected blocks per interval at a time
 * @param effort an exponentially distributed number with mean 1
 */
export function nextBlockTimeMs(
  rateAt: (atMs: number) => number,
  fromMs: number,
  effort: number,
  intervalMs: number,
): number {
  const maxError = tolerance * intervalMs
  const minStepMs = Math.max(1, resolution * intervalMs)
  let atMs = fromMs
  let rate = rateAt(atMs)
  let left = effort * intervalMs
  for (let maxStepMs = intervalMs; ; ) {
    const stepMs = Math.min(maxStepMs, left / rate)
    const endRate = rateAt(atMs + stepMs)
    const isFlat = Math.abs(endRate - rate) * stepMs <= maxError
    if (isFlat && stepMs < maxStepMs) return atMs + stepMs * (rate / ((rate + endRate) / 2))
    const isLinear =
      isFlat || Math.abs(rateAt(atMs + stepMs / 2) - (rate + endRate) / 2) * stepMs <= maxError
    if (!isLinear && stepMs > minStepMs) {
      maxStepMs = stepMs / 2
      continue
    }
    // A jump is taken to come at the end of the step, so that no block gets the new rate too early.
    const slope = isLinear ? (endRate - rate) / stepMs : 0
    const area = (rate + (slope * stepMs) / 2) * stepMs
    if (area >= left * (1 - 1e-9))
      return atMs + (2 * left) / (rate + sqrt(Math.max(0, rate * rate + 2 * slope * left)))
    left -= area
    atMs += stepMs
    rate = endRate
    maxStepMs = 2 * stepMs
  }
}
