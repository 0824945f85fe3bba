// Bitcoin's first release, in which the branch with the most blocks won.
import { defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

export default defineChain({
  name: 'longest',
  intervalMs: 600_000,
  parameters: {
    period: {
      what: 'the retarget period',
      unit: 'blocks',
      initial: 2016,
      minimum: 2,
      maximum: 1e5,
      valuesToTry: [],
    },
  },

  difficulty(parent, { parameters: { intervalMs, period } }) {
    if ((parent.height + 1) % period !== 0) return parent.difficulty
    const tookMs = Math.max(1, parent.timeMs - parent.ancestor(period - 1).timeMs)
    return parent.difficulty * Math.min(4, Math.max(1 / 4, (period * intervalMs) / tookMs))
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs > medianTimeMs(parent) && timeMs <= nowMs + 7_200_000,

  head: (current, added) => (added.height > current.height ? added : current),
})
