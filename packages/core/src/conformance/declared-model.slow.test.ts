import { describe, it } from 'vitest'
import { catalogue } from '../protocols/catalogue.ts'
import { declaredModelTests } from './testing/declared-model.ts'

const seeds = process.env.QUORATE_LONG_TESTS ? [1, 2, 3, 4, 5] : [1, 2]

for (const protocol of catalogue) {
  const tests = declaredModelTests(protocol, seeds)
  if (tests.length === 0) continue
  describe(protocol.title, () => {
    for (const { name, run } of tests) it(name, run)
  })
}
