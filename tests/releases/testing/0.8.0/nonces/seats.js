import { defineChain } from 'quorate'

export default defineChain({
  name: 'seats',
  intervalMs: 500,
  apply(state, text) {
    if (text === 'explode' && state.has('bob')) throw new Error('exploded')
    state.set(text, (state.get(text) ?? 0) + 1)
  },
  transactions: ['ann buys seat #5'],
  invariants: [{ property: 'sold once', holds: (state) => (state.get('bob') ?? 0) < 2 }],
})
