import { longUnless } from '@quorate/primitives/testing/long-tier'
import { scaled } from '@quorate/primitives/testing/scaled'
import { describe, it } from 'vitest'
import { catalogue } from '../catalogue.ts'
import { declaredModelTests } from './testing/declared-model.ts'

const seeds = Array.from({ length: scaled(1) }, (_, i) => i + 1)

/** CI runs these strategies for one protocol only, since the simulator implements them for all. */
const generalStrategy = /nodes (silent|delayed|twins|corrupting:30%) as/
/** These need long runs, or many seeds. */
const costly = /no GST|duelling proposers|selfish mining|bouncing|nonce changes|knows the split/

function runsInCi(protocol: string, title: string): boolean {
  if (generalStrategy.test(title)) return protocol === 'pbft'
  if (protocol === 'hotstuff' && title.endsWith('f + 1 Byzantine nodes')) return false
  return !costly.test(title)
}

for (const protocol of catalogue) {
  const tests = declaredModelTests(protocol, seeds)
  if (tests.length === 0) continue
  describe(protocol.title, () => {
    for (const { name, run } of tests) it(name, longUnless(runsInCi(protocol.name, name)), run)
  })
}
