import { expect, test } from 'vitest'
import { escaped } from './markup.ts'

test('characters that XML forbids become visible escapes', () => {
  expect(escaped('<\u0000\ufffe\uffff')).toBe('&lt;\\u0000\\ufffe\\uffff')
})
