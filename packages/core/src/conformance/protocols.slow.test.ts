import { describe, it } from 'vitest'
import { catalogue } from '../protocols/catalogue.ts'
import { scaled } from '../testing/scaled.ts'
import { catalogued } from './testing/catalogued.ts'
import { protocolConformance } from './testing/protocol-conformance.ts'

const seeds = Array.from({ length: scaled(2) }, (_, i) => i + 1)
const effort = {
  seeds,
  encodedSeeds: seeds.slice(0, scaled(1)),
  // The number of seeds is scaled too, and the cost is the product of the two.
  watchedEvents: Math.min(scaled(400), 2_000),
  hostileInputs: scaled(30_000),
}

for (const protocol of catalogue) {
  describe(protocol.title, () => {
    for (const { name, run } of protocolConformance(catalogued(protocol), effort)) it(name, run)
  })
}
