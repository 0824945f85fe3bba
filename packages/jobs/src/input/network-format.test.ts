import { expect, test } from 'vitest'
import { isTable } from './network-format.ts'

test.each([
  '| a | b | 5 |',
  '# Note: measured\na b 5',
  'Regions: a and b\n\nfrom,to,rtt\na,b,5',
  'Data:\n  a,b,5',
  '[Source](page.html)\n\na,b,5',
])('%j is a table', (text) => {
  expect(isTable('network.txt', text)).toBe(true)
})

test.each([
  'what: about 5\nRegions: [a]\nroundTripMs: [[0]]',
  '{regions: [a], roundTripMs: [[0]]}',
  '// a, b\n{"data": {"a": {"b": 5}}}',
  'regions: [a\nroundTripMs: [[0]]',
  '{"regoins": ["a"]}',
])('%j is YAML or JSON', (text) => {
  expect(isTable('network.txt', text)).toBe(false)
})
