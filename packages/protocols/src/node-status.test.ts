import { expect, test } from 'vitest'
import { catalogue } from './catalogue.ts'

test('every log protocol reports its status, which the server needs', () => {
  const lacking = catalogue.filter(({ shape, statusOf }) => shape === 'log' && !statusOf)
  expect(lacking.map(({ name }) => name)).toEqual([])
})
