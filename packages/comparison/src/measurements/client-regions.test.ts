import { wan } from '@quorate/simulator/simulation/network/profiles'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseRegionList } from './client-regions.ts'

const regions = ['region=us-east1', 'region=eu,zone=b', 'rack=7', 'Paris, France', 'Oslo']

test('names with commas and equals signs may be listed with or without weights', () => {
  const weights = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 5, maxLength: 5 })
  const listed = fc.shuffledSubarray([...regions.keys()], { minLength: 1 })
  fc.assert(
    fc.property(listed, weights, (indexes, given) => {
      const text = indexes.map((i) => (given[i] ? `${regions[i]}=${given[i]}` : regions[i])).join()
      const total = indexes.reduce((sum, i) => sum + (given[i] || 1), 0)
      expect(parseRegionList(text, regions)).toEqual(
        indexes.map((region) => ({ region, share: (given[region] || 1) / total })),
      )
    }),
    { seed: 1 },
  )
})

test.each([
  ['region=us-eats1', regions, /^unknown region 'region=us-eats1'(?!.*docs)/],
  ['Oslo=many', regions, /^the weight of 'Oslo'/],
  ['us-east-1', wan.regions, /^unknown region 'us-east-1'.*--network.*docs\/reference\/files\.md$/],
  ['Tokio', wan.regions, /^unknown region 'Tokio'(?!.*docs).*mean Tokyo/],
])('%s is refused', (text, known, message) => {
  expect(() => parseRegionList(text, known)).toThrow(message)
})
