// Dark Gravity Wave with a window of 24 intervals. A time warp with a period of 3 blocks does not work on it.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

export default defineChain({
  name: 'dgw-24',
  intervalMs: 150_000,

  difficulty(parent, { parameters }) {
    if (parent.height < 24) return 1
    // Dash's running mean counts the newest block twice.
    const targets = parent
      .latest(24)
      .reduce((sum, { difficulty }) => sum + 1 / difficulty, 1 / parent.difficulty)
    const wantedMs = 24 * parameters.intervalMs
    const tookMs = parent.timeMs - parent.ancestor(24).timeMs
    return wantedMs / ((targets / 25) * Math.min(3 * wantedMs, Math.max(wantedMs / 3, tookMs)))
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 7_200_000,
})
