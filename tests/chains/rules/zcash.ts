// Zcash's DigiShield v3: a window of 17 blocks between median times, damped by 4, and limited to -16% and +32%.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

const window = 17

export default defineChain({
  name: 'zcash',
  intervalMs: 150_000,

  difficulty(parent, { parameters }) {
    if (parent.height <= 28) return 1
    const wantedMs = window * parameters.intervalMs
    const tookMs = medianTimeMs(parent) - medianTimeMs(parent.ancestor(window))
    const dampedMs = wantedMs + (tookMs - wantedMs) / 4
    const limitedMs = Math.min(1.32 * wantedMs, Math.max(0.84 * wantedMs, dampedMs))
    const targets = parent.latest(window).reduce((sum, { difficulty }) => sum + 1 / difficulty, 0)
    return wantedMs / ((targets / window) * limitedMs)
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 7_200_000,
})
