import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { protocolPage, withPropertyTable } from './member-table.ts'

test('the table in docs/reference/protocol-definition.md is up to date: run `npm run reference`', () => {
  const page = readFileSync(protocolPage, 'utf8')
  expect(page).toBe(withPropertyTable(page))
})
