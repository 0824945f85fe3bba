import { spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { postgresFound, unlessPostgres } from '@quorate/jobs/testing/postgres-server'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { test as testProgram } from '../../job/test.ts'
import type { TestOptions } from '../../job/test-options.ts'

function search(
  name: string,
  variables: Record<string, string>,
  options: Partial<TestOptions> = {},
) {
  for (const [variable, value] of Object.entries(variables)) vi.stubEnv(variable, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  const system = join(import.meta.dirname, `testing/${name}.system.mjs`)
  return testProgram({ system, shrink: false, ...options })
}

const violatedIn = ({ properties }: Awaited<ReturnType<typeof search>>) =>
  properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name)

describe.runIf(postgresFound)(`a search with PostgreSQL${unlessPostgres}`, () => {
  test('repeats the traces of 30 seeds with two threads on a busy machine', async () => {
    const hashesWith = async (threads: number) => {
      const { verdict, runs } = await search('waiters', {}, { runs: 30, threads, for: '8s' })
      expect(verdict).toBe('held')
      return runs.map(({ traceHash }) => traceHash)
    }
    const hashes = await hashesWith(1)
    expect(new Set(hashes).size).toBe(30)
    for (let core = 0; core < availableParallelism(); core += 1) {
      const load = spawn(process.execPath, ['--eval', 'for (;;);'])
      onTestFinished(() => void load.kill('SIGKILL'))
    }
    expect(await hashesWith(2)).toEqual(hashes)
  })

  test('finds a retry that repeats a commit whose reply was lost', async () => {
    const result = await search('retries', { BUG: '1' })
    expect(violatedIn(result)).toEqual(['each confirmed payment is made once'])
    expect((await search('retries', { BUG: '0' })).verdict).toBe('held')
  })

  test.each([
    ['advisory-lock', 'one holder at a time'],
    ['advisory-election', 'a replaced leader steps down'],
    ['row-lease', 'one holder at a time'],
  ])('finds the bug of the %s, and passes its fix', async (VARIANT, property) => {
    expect(violatedIn(await search('locks', { VARIANT, BUG: '1' }))).toEqual([property])
    expect((await search('locks', { VARIANT, BUG: '0' })).verdict).toBe('held')
  })

  test('accepts an action after a lost session if the lock is declared unfenced', async () => {
    const variables = { VARIANT: 'advisory-lock', BUG: '1' }
    const fault = ['pause:holder@1s,acting+5s', 'reset:holder@1s,acquired']
    expect((await search('locks', variables, { fault })).verdict).toBe('violated')
    expect((await search('locks', { ...variables, UNFENCED: '1' }, { fault })).verdict).toBe('held')
  })
})
