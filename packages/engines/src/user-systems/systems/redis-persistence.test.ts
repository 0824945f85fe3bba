import { expect, test } from 'vitest'
import { persistenceWords } from './redis-persistence.ts'

test.for([
  [{ appendfsync: 'always' }, true],
  [{ appendfsync: 'always', save: '' }, true],
  [{ appendfsync: 'always', appendonly: 'yes' }, false],
  [{}, false],
] as const)('for %j, the report says that appendfsync has no effect: %s', ([config, isSaid]) => {
  expect(persistenceWords(config).includes('appendfsync has no effect')).toBe(isSaid)
})
