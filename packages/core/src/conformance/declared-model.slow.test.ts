import { describe, it } from 'vitest'
import { catalogue } from '../protocols/catalogue.ts'
import { scaled } from '../testing/scaled.ts'
import { declaredModelTests } from './testing/declared-model.ts'

const seeds = Array.from({ length: scaled(1) }, (_, i) => i + 1)

for (const protocol of catalogue) {
  const tests = declaredModelTests(protocol, seeds)
  if (tests.length === 0) continue
  describe(protocol.title, () => {
    for (const { name, run } of tests) it(name, run)
  })
}
