// Aura, Parity's Authority Round: each slot belongs to one signer, and the longest chain wins. A block is final
// once a majority has signed it or a descendant.
//
// It has a flaw that `quorate check` finds. To sign on one branch does not bind a signer, so two branches can each
// get a majority (Ekparinya, Gramoli and Jourjon 2020).
import { defineChain } from 'quorate'

export default defineChain({
  name: 'aura',
  intervalMs: 1_000,

  signAtMs(parent, { maker, nodes, nowMs, parameters: { intervalMs } }) {
    let slot = Math.floor(Math.max(nowMs, parent.timeMs) / intervalMs) + 1
    while (slot % nodes !== maker) slot += 1
    return slot * intervalMs
  },

  valid: ({ timeMs, parent, maker }, { nodes, nowMs, parameters: { intervalMs } }) =>
    (timeMs / intervalMs) % nodes === maker &&
    timeMs > parent.timeMs &&
    timeMs <= nowMs + intervalMs,

  // Of two chains of one length, the one that has skipped fewer slots wins.
  head: (current, added) =>
    (added.height - current.height || current.timeMs - added.timeMs) > 0 ? added : current,

  final(head, { nodes }) {
    const signers = new Set<number>()
    for (let block = head; block.height > 0; block = block.parent)
      if (signers.add(block.maker).size > nodes / 2) return block
    return undefined
  },
})
