// Bitcoin Cash in August 2017: Bitcoin's retargeting, and the emergency difficulty adjustment.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

const period = 2016

export default defineChain({
  name: 'eda',
  intervalMs: 600_000,

  difficulty(parent, { parameters: { intervalMs } }) {
    if ((parent.height + 1) % period === 0) {
      const wantedMs = period * intervalMs
      const tookMs = parent.timeMs - parent.ancestor(period - 1).timeMs
      return (
        (parent.difficulty * period * intervalMs) /
        Math.min(4 * wantedMs, Math.max(wantedMs / 4, tookMs))
      )
    }
    // The difficulty falls by 20% if six blocks took 12 hours.
    const sixBlocksMs = medianTimeMs(parent) - medianTimeMs(parent.ancestor(6))
    return sixBlocksMs >= 72 * intervalMs ? parent.difficulty * 0.8 : parent.difficulty
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 7_200_000,
})
