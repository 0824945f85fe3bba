import { expect, test } from 'vitest'
import { checkComparison } from './check-comparison.ts'
import { defaultComparison } from './comparison-settings.ts'
import { parseZones, zonesAmong } from './zones.ts'

const localities = ['region=east,zone=a', 'region=east,zone=b', 'region=west,zone=a']
const locations = ['Seattle az1', 'Seattle az2', 'Paris, France', 'Lyon', ...localities]

test.each([
  ['Seattle=az1+AZ2', { Seattle: ['Seattle az1', 'Seattle az2'] }],
  [{ Seattle: ['az1', 'az2'] }, { Seattle: ['Seattle az1', 'Seattle az2'] }],
  [
    ' Lyon = Lyon + Paris, France , US=az1,',
    { Lyon: ['Lyon', 'Paris, France'], US: ['Seattle az1'] },
  ],
  [
    'region=east=region=east,zone=a+region=east,zone=b,west=region=west,zone=a',
    { 'region=east': localities.slice(0, 2), west: localities.slice(2) },
  ],
])('%j names these zones', (given, expected) => {
  expect(zonesAmong(parseZones(given, locations), locations)).toEqual(expected)
})

test.each([
  ['', 'name a region and its zones'],
  ['az1+az2', "'az1+az2' is not a region with its zones"],
  ['US=az1,az2', "'az2' is not a region with its zones"],
  ['=az1', 'a region has no name'],
  ['US=az1+', "the region 'US' needs a list of one or more zones"],
  [{ US: [] }, "the region 'US' needs a list of one or more zones"],
  ['US=az9,France=Lyon', "unknown region 'az9'"],
  ['US=Seattle', "'Seattle' is ambiguous"],
  ['US=az1,us=az2', "the region 'us' is named twice"],
  ['US=az1,West=az2+az1', "the zone 'Seattle az1' is named twice"],
  ['lyon=Paris', "add 'Lyon' to them, or choose another name"],
])('%j is refused', (given, reason) => {
  expect(() => parseZones(given, locations)).toThrow(reason)
})

test('zones are checked before anything runs', () => {
  expect(() => checkComparison({ ...defaultComparison, zones: 'Japan=Tokyo+Kyoto' })).toThrow(
    "zones: unknown region 'Kyoto'",
  )
})

test.each([{}, { regions: 'London=2,Tokyo=1' }, { place: 3 }])(
  'with %j, the error for clients in a region with zones lists the zones',
  (nodes) => {
    const settings = {
      protocols: ['raft'],
      zones: 'Europe=London+Frankfurt',
      clientsIn: 'europe=2,Tokyo',
    }
    expect(() => checkComparison({ ...defaultComparison, ...settings, ...nodes })).toThrow(
      "clientsIn: 'europe' is a region with zones: name one or more of London, Frankfurt",
    )
  },
)
