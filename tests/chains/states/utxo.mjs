// Unspent outputs with fees. "t1: g1 g2 -> bob 30, alice 65" spends two outputs and creates t1.0 and t1.1.
import { defineChain } from 'quorate'

export default defineChain({
  name: 'utxo',
  state: {
    'out:g1': { owner: 'alice', amount: 60 },
    'out:g2': { owner: 'bob', amount: 40 },
    fees: 0,
    blocks: 0,
  },

  apply(state, transaction) {
    const [, id, left, right] =
      /^(t\d+): ([\w. ]+) -> (\w+ \d+(?:, \w+ \d+)*)$/.exec(transaction) ?? []
    if (!id || !left || !right) return 'a transaction looks like this: t1: g1 -> bob 30, alice 28'
    if (state.has(`used:${id}`)) return `the id ${id} is taken`
    const inputs = left.split(' ')
    if (new Set(inputs).size < inputs.length) return 'an input is listed twice'
    let paidIn = 0
    for (const input of inputs) {
      const output = state.get(`out:${input}`)
      if (!output) return `${input} is not an unspent output`
      paidIn += output.amount
    }
    const outputs = right
      .split(', ')
      .map((text) => ({ owner: text.split(' ')[0], amount: Number(text.split(' ')[1]) }))
    if (outputs.some(({ amount }) => amount === 0)) return 'an output is empty'
    const paidOut = outputs.reduce((sum, { amount }) => sum + amount, 0)
    if (paidOut > paidIn) return `the inputs have only ${paidIn}`
    for (const input of inputs) state.delete(`out:${input}`)
    for (const [index, output] of outputs.entries()) state.set(`out:${id}.${index}`, output)
    state.set(`used:${id}`, true)
    state.set('fees', state.get('fees') + paidIn - paidOut)
    return undefined
  },

  // The coinbase output has the subsidy and the block's fees.
  applyReward(state, node, amount) {
    const height = state.get('blocks') + 1
    state.set('blocks', height)
    state.set(`out:coinbase${height}`, {
      owner: `miner${node}`,
      amount: amount + state.get('fees'),
    })
    state.set('fees', 0)
  },

  transactions: [
    't1: g1 -> bob 30, alice 28',
    't2: g1 -> carol 59',
    't3: t1.0 g2 -> carol 69',
    't4: g2 g2 -> bob 80',
    't5: coinbase1 -> alice 1',
    't6: g2 -> bob 50',
  ],

  invariants: [
    {
      property: 'supply',
      holds(state, block) {
        let sum = 0
        for (const [key, value] of state.entries()) if (key.startsWith('out:')) sum += value.amount
        return sum === 100 + block.height
      },
    },
  ],
})
