import { pow } from '@quorate/primitives/exact-math'

/** One in this many outages may reverse a final block. */
const outagesPerLoss = 1_000_000

/**
 * How long a partition may last, in block intervals, before it is likely to reverse a block with this
 * many confirmations.
 *
 * Common prefix holds if every message arrives within a bound that is small compared with the block
 * interval (Garay, Kiayias and Leonardos 2015; Pass, Seeman and Shelat 2017). During a partition nothing
 * arrives, and both sides keep mining. Once they have found k blocks, k confirmations mean nothing. In μ
 * intervals the probability of that is at most μ^k / k!, and k! exceeds (k / e)^k.
 */
export function longestOutageSpacings(confirmations: number): number {
  return (confirmations / Math.E) * pow(1 / outagesPerLoss, 1 / confirmations)
}
