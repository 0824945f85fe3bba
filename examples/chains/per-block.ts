// The difficulty follows every block, as an exponential moving average of the intervals (Tom Harding's WTEMA).
import { defineChain } from 'quorate'

export default defineChain({
  name: 'per-block',
  intervalMs: 60_000,
  parameters: {
    window: {
      what: 'time constant',
      unit: 'blocks',
      initial: 100,
      minimum: 2,
      maximum: 2_000,
      valuesToTry: [],
    },
  },

  difficulty({ difficulty, timeMs, parent }, { parameters }) {
    const intervals = (timeMs - parent.timeMs) / parameters.intervalMs
    return difficulty / (1 + (intervals - 1) / parameters.window)
  },

  // The formula needs intervals that are not negative.
  valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 300_000,
})
