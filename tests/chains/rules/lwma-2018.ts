// The linearly weighted moving average as coins deployed it in early 2018: a solve time is limited to ±7 intervals.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

const window = 60

export default defineChain({
  name: 'lwma-2018',
  intervalMs: 120_000,

  difficulty(parent, { parameters: { intervalMs } }) {
    if (parent.height <= window) return 1
    let weightedMs = 0
    let targets = 0
    parent.latest(window).forEach((block, age) => {
      const solveMs = block.timeMs - block.parent.timeMs
      weightedMs += (window - age) * Math.max(-7 * intervalMs, Math.min(7 * intervalMs, solveMs))
      targets += 1 / block.difficulty
    })
    const meanMs = weightedMs / ((window * (window + 1)) / 2)
    return ((window / targets) * intervalMs) / Math.max(intervalMs / 20, meanMs)
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 360_000,
})
