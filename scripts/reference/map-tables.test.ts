import { catalogue, protocolNamed } from '@quorate/protocols'
import { realSystems } from '@quorate/protocols/real-systems'
import { expect, test } from 'vitest'

test('every consensus protocol is on the map', () => {
  const missing = catalogue.filter(({ shape, axes }) => (shape === 'none') !== (axes === undefined))
  expect(missing.map(({ name }) => name)).toEqual([])
})

test.each(realSystems)(
  '$name lists only the answers that differ from its nearest protocol’s',
  ({ nearest, axes = {} }) => {
    const answers = protocolNamed(nearest)?.axes
    expect(answers).toBeDefined()
    for (const [axis, answer] of Object.entries(axes))
      expect(answers).not.toHaveProperty(axis, answer)
  },
)
