// LWMA-1, a linearly weighted moving average of the solve times, in which no solve time is negative.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

export default defineChain({
  name: 'lwma',
  intervalMs: 120_000,
  parameters: {
    window: {
      what: 'blocks in the window',
      unit: 'count',
      initial: 60,
      minimum: 2,
      maximum: 2_000,
      valuesToTry: [],
    },
  },

  difficulty(parent, { parameters: { intervalMs, window } }) {
    if (parent.height <= window) return 1
    let previousMs = parent.ancestor(window).timeMs
    let weightedMs = 0
    let targets = 0
    const blocks = parent.latest(window).toReversed()
    blocks.forEach((block, index) => {
      const timeMs = Math.max(block.timeMs, previousMs + 1_000)
      weightedMs += (index + 1) * Math.min(6 * intervalMs, timeMs - previousMs)
      previousMs = timeMs
      targets += 1 / block.difficulty
    })
    return (window / targets) * ((window * (window + 1) * intervalMs) / 2 / weightedMs)
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 360_000,
})
