// Horizen's penalty for a branch that arrives late. The difficulty is constant.
import { defineChain } from 'quorate'

export default defineChain({
  name: 'horizen',
  intervalMs: 150_000,

  valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 7_200_000,

  // A late block costs its lateness in blocks. Each block above this node's head takes 1 off the penalty.
  head(current, added, { receivedAtMs }) {
    if (added.work <= current.work) return current
    const fork = current.commonAncestor(added)
    const ours = current.latest(current.height - fork.height)
    let penalty = 0
    for (const block of added.latest(added.height - fork.height).toReversed()) {
      const headThen = ours.find((one) => receivedAtMs(one) <= receivedAtMs(block)) ?? fork
      const lateBlocks = headThen.height - block.height
      if (penalty > 0) penalty += lateBlocks >= 0 ? lateBlocks : -1
      else if (lateBlocks > 5) penalty = lateBlocks
    }
    return penalty <= 0 ? added : current
  },

  final: (head) => head.ancestor(14),
})
