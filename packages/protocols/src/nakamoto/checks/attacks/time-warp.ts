import type { BlockEntry } from '../../block-index.ts'
import { Nakamoto } from '../../nakamoto.ts'

/**
 * Each node decides by its own clock how far ahead a block may be. With this margin all of them
 * accept it.
 */
const marginSeconds = 2

/**
 * The time-warp attack (ArtForz 2011; BIP94; "Great Consensus Cleanup"). The difficulty follows the
 * time from the first to the last block of a period. So only 2,015 of 2,016 intervals count, and
 * nothing ties the first block of a period to the last one of the period before.
 *
 * The attacker gives its blocks the earliest time that is allowed: one second after the median of
 * the eleven before. Only the last block of each period gets the latest time. So every period seems
 * to have taken longer than the one before, and the difficulty falls by up to four times at each.
 * This takes most of the hash power, since the median is that of most blocks. It does not work
 * where the first block of a period must not be much earlier than the block before it
 * (`timewarpGraceSeconds`).
 */
export class TimeWarp extends Nakamoto {
  override candidateTime(tip: BlockEntry): number {
    const { retargetInterval, futureLimitSeconds } = this.chain
    const earliest = this.earliestTime(tip)
    if ((tip.height + 1) % retargetInterval !== retargetInterval - 1) return earliest
    return Math.max(earliest, this.nowSeconds() + futureLimitSeconds - marginSeconds)
  }
}
