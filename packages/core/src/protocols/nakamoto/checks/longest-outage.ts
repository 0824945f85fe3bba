import { pow } from '../../../model/exact-math.ts'

/** One in so many outages may undo a block that was final. */
const outagesPerLoss = 1_000_000

/**
 * For how long, in block intervals, some nodes may be cut off from others, so that blocks with so
 * many confirmations hardly ever come undone.
 *
 * Common prefix is promised where every message arrives within a bound that is small against the
 * time between blocks (Garay, Kiayias and Leonardos 2015; Pass, Seeman and Shelat 2017). While
 * nodes are cut off nothing arrives, and both sides go on. Once k blocks were found in that time, k
 * confirmations are worth nothing. In an outage of μ intervals the chance of that is at most
 * μ^k / k!, and k! is more than (k / e)^k.
 */
export function longestOutageSpacings(confirmations: number): number {
  return (confirmations / Math.E) * pow(1 / outagesPerLoss, 1 / confirmations)
}
