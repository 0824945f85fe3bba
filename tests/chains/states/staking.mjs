// A token with staking. The stakers share each block's reward, and unstaked tokens are locked for two blocks.
import { defineChain } from 'quorate'

const TOKENS_PER_REWARD = 10

export default defineChain({
  name: 'staking',
  state: { 'free:alice': 100, 'free:bob': 50, stakers: [], staked: 0, locks: [], blocks: 0 },

  apply(state, transaction) {
    const [, who, verb, digits, to] =
      /^(\w+) (sends|stakes|unstakes) ([1-9]\d*)(?: to (\w+))?$/.exec(transaction) ?? []
    if (!who) return 'try: alice sends 5 to bob, alice stakes 5, alice unstakes 5'
    const amount = Number(digits)
    const add = (key, change) => state.set(key, (state.get(key) ?? 0) + change)
    if (verb === 'unstakes') {
      if ((state.get(`stake:${who}`) ?? 0) < amount) return `${who} has not staked that much`
      add(`stake:${who}`, -amount)
      add('staked', -amount)
      state.set('locks', [...state.get('locks'), { who, amount, until: state.get('blocks') + 2 }])
      return undefined
    }
    if ((state.get(`free:${who}`) ?? 0) < amount) return `${who} does not have that much`
    if (verb === 'sends') {
      if (!to) return 'name a recipient'
      add(`free:${who}`, -amount)
      add(`free:${to}`, amount)
      return undefined
    }
    add(`free:${who}`, -amount)
    add(`stake:${who}`, amount)
    add('staked', amount)
    if (!state.get('stakers').includes(who)) state.set('stakers', [...state.get('stakers'), who])
    return undefined
  },

  applyReward(state, node, amount) {
    const add = (key, change) => state.set(key, (state.get(key) ?? 0) + change)
    add('blocks', 1)
    const [height, staked, reward] = [
      state.get('blocks'),
      state.get('staked'),
      amount * TOKENS_PER_REWARD,
    ]
    let rest = reward
    for (const who of staked > 0 ? state.get('stakers') : []) {
      const share = Math.floor((reward * state.get(`stake:${who}`)) / staked)
      add(`free:${who}`, share)
      rest -= share
    }
    add(`free:miner${node}`, rest)
    const locks = state.get('locks')
    for (const lock of locks) if (lock.until <= height) add(`free:${lock.who}`, lock.amount)
    state.set(
      'locks',
      locks.filter((lock) => lock.until > height),
    )
  },

  transactions: [
    'alice stakes 40',
    'bob stakes 20',
    'alice unstakes 30',
    'bob unstakes 20',
    'alice sends 25 to bob',
    'bob sends 10 to bob',
  ],

  invariants: [
    {
      property: 'supply',
      holds(state, block) {
        let sum = state.get('staked')
        for (const [key, value] of state.entries()) if (key.startsWith('free:')) sum += value
        for (const lock of state.get('locks')) sum += lock.amount
        return sum === 150 + TOKENS_PER_REWARD * block.height
      },
    },
    {
      property: 'stakes add up',
      holds(state) {
        let sum = 0
        for (const [key, value] of state.entries()) if (key.startsWith('stake:')) sum += value
        return sum === state.get('staked')
      },
    },
    {
      property: 'no debts',
      holds: (state) =>
        [...state.values()].every((value) => typeof value !== 'number' || value >= 0),
    },
  ],
})
