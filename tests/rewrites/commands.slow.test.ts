import { test } from 'vitest'
import { commandCases, titleOf } from './testing/commands.ts'
import { expectSameOutcome } from './testing/expect-same-outcome.ts'

for (const one of commandCases.filter(({ isCheap }) => isCheap))
  test(`${titleOf(one)} ends the same after all rewrites together`, () =>
    expectSameOutcome(one, ['with all rewrites']))
