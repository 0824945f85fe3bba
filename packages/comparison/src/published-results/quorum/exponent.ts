import { ln } from '@quorate/primitives/exact-math'

/**
 * The exponent k of y ≈ c·nᵏ, by a least-squares fit on a log-log scale.
 * @param points at least two, all positive
 */
export function exponentOf(points: readonly { readonly n: number; readonly y: number }[]): number {
  const logs = points.map(({ n, y }) => ({ x: ln(n), y: ln(y) }))
  const meanX = logs.reduce((sum, { x }) => sum + x, 0) / logs.length
  const meanY = logs.reduce((sum, { y }) => sum + y, 0) / logs.length
  let slope = 0
  let spread = 0
  for (const { x, y } of logs) {
    slope += (x - meanX) * (y - meanY)
    spread += (x - meanX) * (x - meanX)
  }
  return slope / spread
}
