import fc from 'fast-check'
import { expect, test } from 'vitest'
import { wan } from './profiles.ts'
import { formatRegions, inRegions, parseRegions } from './regions.ts'

test('names may have spaces and commas, and a trailing comma does no harm', () => {
  expect(parseRegions('Paris, France=2, US East (N. Virginia) = 1,')).toEqual([
    { region: 'Paris, France', nodes: 2 },
    { region: 'US East (N. Virginia)', nodes: 1 },
  ])
})

test.each([
  'Paris',
  'Paris=two',
  'Paris=1,Rome',
  '=1',
  'Paris=-1',
  'Paris=1.5',
  'Paris=1.5,Rome=1',
  'region=us-east1',
  'Paris=0',
  'a=99999',
])('%s is refused with an example', (text) => {
  expect(() => parseRegions(text)).toThrow('such as Frankfurt=2')
})

test('formatted regions are parsed to the same', () => {
  const region = fc.oneof(
    fc.stringMatching(/^[A-Za-z]([\w ,().-]{0,12}\w)?$/),
    fc.stringMatching(/^region=[a-z][a-z\d-]{0,8}(,zone=[a-z\d]{1,2})?$/),
  )
  const counts = fc.array(fc.record({ region, nodes: fc.integer({ min: 1, max: 99 }) }), {
    minLength: 1,
  })
  fc.assert(
    fc.property(counts, (given) => {
      expect(parseRegions(formatRegions(given))).toEqual(given)
    }),
  )
})

test('a network keeps only the named regions, in their order', () => {
  const network = inRegions(wan, parseRegions('tokyo=2,washingtondc=0,Dallas=1'))
  expect(network.regions).toEqual(['Tokyo', 'Washington DC', 'Dallas'])
  expect(network.placement).toEqual({ kind: 'listed', regionOfNode: [0, 0, 2] })
  expect(network.latency[0]?.[2]).toMatchObject({ meanMicros: 141_000 / 2 })
})

test.each([
  ['Tokio=1', 'Did you mean Tokyo?'],
  ['Tokyo=1,tokyo=2', "'Tokyo' is named twice"],
])('%s is refused', (text, reason) => {
  expect(() => inRegions(wan, parseRegions(text))).toThrow(reason)
})
