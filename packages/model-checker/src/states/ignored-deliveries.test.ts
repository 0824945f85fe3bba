import fc from 'fast-check'
import { expect, test } from 'vitest'
import { IgnoredDeliveries } from './ignored-deliveries.ts'

test('contains the delivery that was just added', () => {
  const ignored = new IgnoredDeliveries()
  ignored.add(0, 7)
  expect(ignored.lacks(0, 7)).toBe(0)
})

test('has no false positives, even if slots collide', () => {
  const number = fc.constantFrom(0, 1, 40_503, 65_535, 65_536, 65_537, 131_072)
  fc.assert(
    fc.property(fc.array(fc.tuple(number, number), { minLength: 20 }), (deliveries) => {
      const ignored = new IgnoredDeliveries()
      const plain = new Set<string>()
      for (const delivery of deliveries) {
        if (!plain.has(delivery.join())) expect(ignored.lacks(...delivery)).toBe(1)
        ignored.add(...delivery)
        plain.add(delivery.join())
      }
    }),
  )
})
