import type { Monitor } from 'quorate'

/** The safety property of a data link whose sender transfers the items 0, 1, 2 and so on. */
export const onceAndInOrder: Monitor<{ next: number }> = {
  property: 'once and in order',
  initial: { next: 0 },
  output(state, { output }) {
    if (output.kind !== 'custom') return
    const expected = state.next++
    if (output.value === expected) return
    return `the receiver delivered item ${output.value}, but item ${expected} was next`
  },
}
