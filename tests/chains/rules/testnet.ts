// Bitcoin's testnet3, in which a block that comes over 20 minutes after its parent has the minimum difficulty.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

const period = 2016
const minDifficulty = 1e-6

export default defineChain({
  name: 'testnet',
  intervalMs: 600_000,
  parameters: {
    bip94: {
      what: '1 for the rules of testnet4',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },

  difficulty(parent, { timeMs, parameters: { intervalMs, bip94 } }) {
    if ((parent.height + 1) % period === 0) {
      const first = parent.ancestor(period - 1)
      const wantedMs = period * intervalMs
      const tookMs = Math.min(4 * wantedMs, Math.max(wantedMs / 4, parent.timeMs - first.timeMs))
      // BIP 94 retargets from the period's first block, because its last block may have the minimum difficulty.
      const { difficulty } = bip94 ? first : parent
      return Math.max(minDifficulty, (difficulty * period * intervalMs) / tookMs)
    }
    if (timeMs > parent.timeMs + 2 * intervalMs) return minDifficulty
    let block = parent
    while (block.height % period !== 0 && block.difficulty === minDifficulty) block = block.parent
    return block.difficulty
  },

  valid({ height, timeMs, parent }, { nowMs, parameters }) {
    if (timeMs <= medianTimeMs(parent) || timeMs > nowMs + 7_200_000) return false
    return !parameters.bip94 || height % period !== 0 || timeMs >= parent.timeMs - 600_000
  },
})
