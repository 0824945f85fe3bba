import { expect } from 'vitest'
import { type CommandCase, outcomeOf } from './commands.ts'
import type { RewriteName } from './rewrites.ts'

export async function expectSameOutcome(
  one: CommandCase,
  rewrites: readonly RewriteName[],
): Promise<void> {
  const original = await outcomeOf(one, 'as written')
  expect.soft(original.outcome.exitCode, original.stderr).toBe(one.exitCode)
  for (const rewrite of rewrites.filter((name) => name !== 'as written')) {
    const { outcome, stderr } = await outcomeOf(one, rewrite)
    expect.soft(outcome, `${rewrite}: ${stderr}`).toEqual(original.outcome)
  }
}
