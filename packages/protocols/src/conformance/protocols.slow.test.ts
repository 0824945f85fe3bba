import { scaled } from '@quorate/primitives/testing/scaled'
import { describe, it } from 'vitest'
import { catalogue } from '../catalogue.ts'
import { catalogued } from './testing/catalogued.ts'
import { protocolConformance } from './testing/protocol-conformance.ts'
import { runTests } from './testing/protocol-runs.ts'

const seeds = Array.from({ length: scaled(2) }, (_, i) => i + 1)
const effort = {
  seeds,
  encodedSeeds: seeds.slice(0, scaled(1)),
  // The number of seeds is scaled too, and the cost is the product of the two.
  watchedEvents: Math.min(scaled(400), 2_000),
  hostileInputs: scaled(30_000),
}

/** One run of each protocol reaches nearly all the code that two runs reach. */
const smallEffort = { seeds: [1], encodedSeeds: [1], watchedEvents: 100, hostileInputs: 6_000 }

for (const protocol of catalogue) {
  describe(protocol.title, () => {
    for (const { name, run } of protocolConformance(catalogued(protocol), smallEffort))
      it(name, run)
  })

  describe(`${protocol.title}, in more runs`, { tags: 'long' }, () => {
    for (const { name, run } of runTests(catalogued(protocol), effort)) it(name, run)
  })
}
