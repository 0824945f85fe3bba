import { test } from 'vitest'
import { commandCases, titleOf } from './testing/commands.ts'
import { expectSameOutcome } from './testing/expect-same-outcome.ts'
import { rewriteNames } from './testing/rewrites.ts'

for (const one of commandCases)
  test(`${titleOf(one)} ends the same after each rewrite`, () =>
    expectSameOutcome(one, rewriteNames))
