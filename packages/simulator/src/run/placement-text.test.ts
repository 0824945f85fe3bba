import { expect, test } from 'vitest'
import { placementText } from './placement-text.ts'

test('a few nodes are listed by region', () => {
  expect(placementText(['Oslo', 'Oslo', 'Lima', 'Oslo'])).toBe('0-1, 3 in Oslo; 2 in Lima')
})

test('hundreds of nodes are given as ranges, or counted if they are scattered', () => {
  const nodes = (regionOf: (node: number) => number) =>
    placementText(Array.from({ length: 300 }, (_, node) => `r${regionOf(node)}`))
  expect(nodes((node) => (node < 100 ? 0 : 1))).toBe('0-99 in r0; 100-299 in r1')
  expect(nodes((node) => node % 2)).toMatch(/^150 nodes in r0; 150 nodes in r1 \(--json/)
  expect(nodes((node) => node % 100)).toMatch(/3 nodes in r11; the others in 88 more \(--json/)
})

test('control characters in a name are escaped', () => {
  expect(placementText(['\x1b[31m\n'])).toBe('0 in \\u001b[31m\\n')
})
