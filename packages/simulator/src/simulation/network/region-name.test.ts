import { expect, test } from 'vitest'
import { regionNamed } from './region-name.ts'

const regions = [
  'EU (Frankfurt) eu-central-1',
  'EU (Zurich) eu-central-2',
  'US East (N. Virginia) us-east-1',
  'East US 2',
  'Central US',
  'North Central US',
]

test.each([
  ['eu-central-1', 0],
  ['FRANKFURT', 0],
  ['EU (Zurich)', 1],
  ['n.virginia', 2],
  ['eastus2', 3],
  ['central us', 4],
])('%s names region %i', (name, index) => {
  expect(regionNamed(regions, name)).toBe(index)
})

test.each([
  ['EU', "ambiguous: write one of 'EU (Frankfurt) eu-central-1', 'EU (Zurich) eu-central-2'"],
  ['Frankfort', 'Did you mean Frankfurt?'],
  ['eu-central', 'unknown region'],
  ['East US', 'unknown region'],
  ['2', 'unknown region'],
  ['', 'unknown region'],
])('%j is refused', (name, message) => {
  expect(() => regionNamed(regions, name)).toThrow(message)
})

test('a name may be typed without its accents', () => {
  expect(regionNamed(['Oslo', 'South America (São Paulo)'], 'Sao Paulo')).toBe(1)
})

test('the hint is never the name that was refused', () => {
  expect(() => regionNamed(['rack=1,zone=b', 'other'], 'rack')).toThrow(
    /the regions are rack=1,zone=b, other$/,
  )
})
