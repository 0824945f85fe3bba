// The short form of `npm run changed-code`: see README.md.
import { expect, test } from 'vitest'
import { checkoutBuild } from '../runbook-sequences/testing/builds.ts'
import type { Case } from './testing/cases.ts'
import { judge } from './testing/judge.ts'

const defaults = {
  to: 'all',
  when: 'under load',
  first: 0,
  bonus: 'last',
  hasSnapshots: false,
  hasLargeState: false,
  remedy: 'old code',
} as const

const changedBonus = { kind: 'meaning', command: 'grantBonus', amounts: 'all' } as const

const cases: Record<string, Case> = {
  'a changed command does not replay the last call before a crash': {
    ...defaults,
    edit: changedBonus,
    stop: 'kill',
  },
  'one replica does not answer with a changed command that has never run': {
    ...defaults,
    edit: changedBonus,
    to: 'one',
    stop: 'close',
    bonus: 'never',
  },
  'minified commands start after an idle second and a crash': {
    ...defaults,
    edit: { kind: 'minify' },
    stop: 'kill',
    when: 'idle',
    hasSnapshots: true,
  },
  'a rolling deployment of a reformatted command keeps serving': {
    ...defaults,
    edit: { kind: 'reformat', command: 'deposit' },
    to: 'rolling',
    stop: 'kill',
  },
}

for (const [title, plan] of Object.entries(cases))
  test.concurrent(title, async () => {
    const { failure } = await judge(plan, { library: checkoutBuild.library, timeoutMs: 120_000 })
    expect(failure?.summary, failure?.log).toBeUndefined()
  })
