// A proof-of-work chain with a coin. Its state has each account's balance. Nobody signs, so anybody can spend any coin.
import { defineChain } from 'quorate'

export default defineChain({
  name: 'coin',
  intervalMs: 10_000,

  // The balances at the genesis block.
  state: { alice: 100 },

  // A node applies each transaction to the state. If the rule returns a reason, the transaction is refused.
  apply(state, transaction) {
    const [, from, to, digits] = /^(\w+) pays (\w+) (\d+)$/.exec(transaction) ?? []
    if (!from || !to) return 'a payment looks like this: alice pays bob 5'
    const [balance, amount] = [state.get(from) ?? 0, Number(digits)]
    if (balance < amount) return `${from} has only ${balance}`
    state.set(from, balance - amount)
    state.set(to, (state.get(to) ?? 0) + amount)
    return undefined
  },

  // Each reward goes to the miner's account: miner0, miner1 and so on.
  applyReward(state, node, amount) {
    state.set(`miner${node}`, (state.get(`miner${node}`) ?? 0) + amount)
  },

  // The clients of a simulation pick from these.
  transactions: [
    'alice pays bob 60',
    'alice pays carol 60',
    'bob pays alice 30',
    'carol pays alice 30',
    'miner0 pays bob 1',
  ],

  // Every 100 blocks, the difficulty rises if they came too fast and falls if too slowly, at most by a factor of 4.
  difficulty(parent, { parameters }) {
    if (parent.height === 0 || parent.height % 100 !== 0) return parent.difficulty
    const speed = (100 * parameters.intervalMs) / (parent.timeMs - parent.ancestor(100).timeMs)
    return parent.difficulty * Math.min(4, Math.max(1 / 4, speed))
  },

  // A timestamp must be later than its parent's, and at most a minute ahead of this node's clock.
  valid: (block, { nowMs }) => block.timeMs > block.parent.timeMs && block.timeMs <= nowMs + 60_000,

  // In a tie, a node keeps the block that it saw first.
  head: (current, added) => (added.work > current.work ? added : current),

  // A block is final with six confirmations: itself and five more.
  final: (head) => head.ancestor(5),

  reward: (block) => [[block.maker, 1]],
})
