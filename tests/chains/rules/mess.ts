// Ethereum Classic's MESS: the older the fork, the more work a reorg needs, up to 31 times. The difficulty is constant.
import { defineChain } from 'quorate'

export default defineChain({
  name: 'mess',
  intervalMs: 13_000,

  valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 15_000,

  head(current, added) {
    if (added.work <= current.work) return current
    const fork = current.commonAncestor(added)
    const age = Math.min(1, (current.timeMs - fork.timeMs) / 25_132_000)
    const factor = 1 + 30 * (3 * age ** 2 - 2 * age ** 3)
    return added.work - fork.work >= factor * (current.work - fork.work) ? added : current
  },

  final: (head) => head.ancestor(499),
})
