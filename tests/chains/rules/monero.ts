// Monero's window of 720 blocks, which ends 15 blocks behind the head. It ignores the 60 earliest and latest timestamps.
import { type Block, defineChain } from 'quorate'
import { medianTimeMs } from './median-time.ts'

export default defineChain({
  name: 'monero',
  intervalMs: 120_000,

  difficulty(parent, { parameters }) {
    const blocks = parent.latest(735).toReversed().slice(0, 720)
    if (blocks.length < 30) return 1
    const times = blocks.map(({ timeMs }) => timeMs).sort((a, b) => a - b)
    const first = blocks.length <= 600 ? 0 : (blocks.length - 599) >> 1
    const last = Math.min(blocks.length, first + 600) - 1
    const work = (blocks[last] as Block).work - (blocks[first] as Block).work
    const tookMs = (times[last] as number) - (times[first] as number)
    return (work * parameters.intervalMs) / Math.max(1_000, tookMs)
  },

  valid: ({ timeMs, parent }, { nowMs }) =>
    timeMs >= medianTimeMs(parent, 60) && timeMs <= nowMs + 7_200_000,

  final: (head) => head.ancestor(9),
})
