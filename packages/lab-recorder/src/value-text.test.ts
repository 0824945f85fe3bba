import { text } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { nodeFieldText } from './value-text.ts'

test.for([
  ['', 'none'],
  ['decade', 'decade'],
  ['0000c43c2eb1'.padEnd(64, 'e'), 'c43c2eb1…'],
  ['0'.repeat(64), '00000000…'],
  [`${'ab'.repeat(32)}:1`, 'abababab…:1'],
  ['x'.repeat(61), `${'x'.repeat(59)}…`],
])('%j is shown as %j', ([value, shown]) => {
  expect(nodeFieldText(text, value)).toBe(shown)
})
