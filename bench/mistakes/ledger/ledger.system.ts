import { defineSystem } from 'quorate/system'
import { ledgerClient } from './client.ts'

const accounts = ['alice', 'bob', 'carol']

export default defineSystem({
  roles: { server: { command: () => ['./server.ts'], env: ({ port }) => ({ PORT: port }) } },

  client: ({ server }) => ledgerClient(server.port),

  requests: (random) => () => {
    const account = accounts[random.below(accounts.length)]!
    if (random.bernoulli(0.3)) return { type: 'balance', account }
    const amount = 1 + random.below(100)
    return { type: random.bernoulli(0.5) ? 'deposit' : 'withdraw', account, amount }
  },
  readOnly: ['balance'],
  finalRequests: accounts.map((account) => ({ type: 'balance' as const, account })),

  model: {
    initial: 0,
    step(balance, request) {
      if (request.type === 'balance') return [balance, balance]
      if (request.type === 'deposit') return [balance + request.amount, true]
      return request.amount <= balance ? [balance - request.amount, true] : [balance, false]
    },
    partition: ({ account }) => account,
  },
})
