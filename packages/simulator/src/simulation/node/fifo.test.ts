import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Fifo } from './fifo.ts'

test('the queue is first in, first out, however it grows and shrinks', () => {
  const steps = fc.array(fc.integer({ min: -2_000, max: 2_000 }), { maxLength: 12 })
  fc.assert(
    fc.property(steps, (steps) => {
      const queue = new Fifo<number>()
      let pushed = 0
      let shifted = 0
      for (const step of steps) {
        for (let i = 0; i < step; i++) queue.push(pushed++)
        for (let i = 0; i > step; i--) {
          const next = queue.shift()
          if (shifted === pushed) expect(next).toBeUndefined()
          else if (next !== shifted++) throw new Error('out of order')
        }
        expect(queue.size).toBe(pushed - shifted)
      }
    }),
    { numRuns: 20 },
  )
})
