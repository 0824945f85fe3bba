// Dash's Dark Gravity Wave v3. Its window of 24 blocks spans only 23 intervals.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

export default defineChain({
  name: 'dgw',
  intervalMs: 150_000,

  difficulty(parent, { parameters }) {
    if (parent.height < 24) return 1
    // Dash's running mean counts the newest block twice.
    const targets = parent
      .latest(24)
      .reduce((sum, { difficulty }) => sum + 1 / difficulty, 1 / parent.difficulty)
    const wantedMs = 24 * parameters.intervalMs
    const tookMs = parent.timeMs - parent.ancestor(23).timeMs
    return wantedMs / ((targets / 25) * Math.min(3 * wantedMs, Math.max(wantedMs / 3, tookMs)))
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 7_200_000,
})
