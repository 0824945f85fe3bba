// Litecoin: Bitcoin's retargeting without the gap between periods. Its issue 527 describes a time warp all the same.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

const period = 2016

export default defineChain({
  name: 'litecoin',
  intervalMs: 150_000,

  difficulty(parent, { parameters: { intervalMs } }) {
    if ((parent.height + 1) % period !== 0) return parent.difficulty
    const wantedMs = period * intervalMs
    const tookMs = parent.timeMs - parent.ancestor(period).timeMs
    return (parent.difficulty * wantedMs) / Math.min(4 * wantedMs, Math.max(wantedMs / 4, tookMs))
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 7_200_000,
})
