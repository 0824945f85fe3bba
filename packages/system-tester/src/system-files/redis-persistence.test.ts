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

test.for([
  ['save', false],
  ['now SAVE', false],
  ['nosave', true],
  ['default', true],
] as const)(
  'without save points and with shutdown-on-sigterm %s, it restarts empty: %s',
  ([flags, isEmpty]) => {
    const words = persistenceWords({ save: '', 'shutdown-on-sigterm': flags })
    expect(words.includes('so it restarts empty')).toBe(isEmpty)
  },
)
