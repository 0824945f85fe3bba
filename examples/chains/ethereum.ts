// Ethereum's uncles, before proof of stake: a block may cite two stale blocks, which then earn a part of a reward.
// Since EIP-100, uncles also raise the difficulty. Here that changes only every 200 blocks.
import { type Block, defineChain } from 'quorate'

function isUncle(uncle: Block, parent: Block): boolean {
  const depth = parent.height - uncle.height
  const sibling = parent.ancestor(depth)
  if (depth < 0 || depth > 5 || sibling === uncle || sibling.parent !== uncle.parent) return false
  return !parent.latest(depth).some((block) => block.uncles.includes(uncle))
}

export default defineChain({
  name: 'ethereum',
  intervalMs: 13_000,
  parameters: {
    eip100: { what: '1 if uncles count', unit: 'flag', initial: 1, minimum: 0, maximum: 1 },
  },
  difficulty(parent, { parameters: { intervalMs, eip100 } }) {
    if (parent.height === 0 || parent.height % 200 !== 0) return parent.difficulty
    const found = parent.latest(200).reduce((sum, { uncles }) => sum + eip100 * uncles.length, 200)
    return (parent.difficulty * found * intervalMs) / (parent.timeMs - parent.ancestor(200).timeMs)
  },
  uncles(parent, { children }) {
    const stale: Block[] = []
    for (const block of parent.latest(6))
      for (const one of children(block.parent)) if (one !== block) stale.push(one)
    return stale.filter((uncle) => isUncle(uncle, parent)).slice(-2)
  },
  valid({ timeMs, parent, uncles }, { nowMs }) {
    if (timeMs <= parent.timeMs || timeMs > nowMs + 15_000 || uncles.length > 2) return false
    return uncles.every((uncle, i) => uncle !== uncles[i + 1] && isUncle(uncle, parent))
  },
  reward: ({ maker, height, uncles }) => [
    [maker, 1 + uncles.length / 32],
    ...uncles.map((uncle) => [uncle.maker, (8 + uncle.height - height) / 8] as const),
  ],
})
