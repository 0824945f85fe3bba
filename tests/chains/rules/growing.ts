// The work of the last 720 blocks, divided by their time. As in Monero, a young chain uses the blocks that it has.
import { defineChain } from 'quorate'

export default defineChain({
  name: 'growing',
  intervalMs: 120_000,

  difficulty(parent, { parameters }) {
    if (parent.height < 30) return 1
    const first = parent.ancestor(720)
    return ((parent.work - first.work) * parameters.intervalMs) / (parent.timeMs - first.timeMs)
  },

  valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 360_000,
})
