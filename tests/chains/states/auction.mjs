// An open auction of one painting. Bids are held in escrow, and a bidder who was outbid withdraws the refund.
import { defineChain } from 'quorate'

const LAST_BLOCK_FOR_BIDS = 4

export default defineChain({
  name: 'auction',
  state: { 'cash:alice': 100, 'cash:bob': 100, 'cash:sam': 0, owner: 'sam', escrow: 0, blocks: 0 },

  apply(state, transaction) {
    const [, who, verb, digits] =
      /^(\w+) (bids|withdraws|settles)(?: (\d+))?$/.exec(transaction) ?? []
    if (!who) return 'try: alice bids 10, alice withdraws, sam settles'
    const add = (key, amount) => state.set(key, (state.get(key) ?? 0) + amount)
    const best = state.get('best')
    const open = state.get('blocks') < LAST_BLOCK_FOR_BIDS
    if (verb === 'bids') {
      const amount = Number(digits ?? 0)
      if (!open) return 'the auction is over'
      if (amount <= (best?.amount ?? 0)) return 'the bid is too low'
      if ((state.get(`cash:${who}`) ?? 0) < amount) return `${who} cannot afford that`
      add(`cash:${who}`, -amount)
      add('escrow', amount)
      if (best) add(`refund:${best.who}`, best.amount)
      state.set('best', { who, amount })
    } else if (verb === 'withdraws') {
      const refund = Number(state.get(`refund:${who}`) ?? 0)
      if (refund === 0) return `${who} has no refund`
      state.delete(`refund:${who}`)
      add('escrow', -refund)
      add(`cash:${who}`, refund)
    } else {
      if (open) return 'the auction is still open'
      if (!best) return 'there is nothing to settle'
      add('escrow', -best.amount)
      add(`cash:${state.get('owner')}`, best.amount)
      state.set('owner', best.who)
      state.delete('best')
    }
    return undefined
  },

  applyReward(state, node, amount) {
    state.set('blocks', state.get('blocks') + 1)
    state.set(`cash:miner${node}`, (state.get(`cash:miner${node}`) ?? 0) + amount)
  },

  transactions: [
    'alice bids 10',
    'bob bids 20',
    'alice bids 30',
    'bob bids 40',
    'alice withdraws',
    'bob withdraws',
    'sam settles',
  ],

  invariants: [
    {
      property: 'supply',
      holds(state, block) {
        let sum = state.get('escrow')
        for (const [key, value] of state.entries()) if (key.startsWith('cash:')) sum += value
        return sum === 200 + block.height
      },
    },
    {
      property: 'escrow covers its debts',
      holds(state) {
        let owed = state.get('best')?.amount ?? 0
        for (const [key, value] of state.entries()) if (key.startsWith('refund:')) owed += value
        return owed === state.get('escrow')
      },
    },
  ],
})
