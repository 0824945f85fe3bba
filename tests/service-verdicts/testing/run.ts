import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect } from 'vitest'
import { launcher, type Result, start } from '../../../packages/cli/src/testing/command.ts'
import { temporaryFolder } from '../../../packages/operating-system/src/testing/temporary-folder.ts'

export const lacksRedis = spawnSync('redis-server', ['--version']).status !== 0

const folder = process.env.SERVICE_VERDICTS_SYSTEMS ?? import.meta.dirname
const program = process.env.SERVICE_VERDICTS_LAUNCHER ?? launcher

/** Runs `quorate test` on one of this folder's systems. Without flags, that is the default search. */
export function testSystem(
  name: string,
  variables: NodeJS.ProcessEnv,
  ...flags: readonly string[]
): Promise<Result> {
  const args = [
    'test',
    join(folder, `${name}.system.ts`),
    '--threads',
    '1',
    '--no-shrink',
    ...flags,
  ]
  const unset = {
    FIXED: undefined,
    LAUNCH: undefined,
    MAX_OUTAGE_MS: undefined,
    NO_FAULTS: undefined,
  }
  return start(args, { ...unset, ...variables }, temporaryFolder(), program).result
}

export function expectHeld({ exitCode, stdout, stderr }: Result): void {
  expect(exitCode, stdout + stderr).toBe(0)
}

/** The command could also exit with 1 because of an error of its own, so the report must give the verdict too. */
export function expectViolated({ exitCode, stdout, stderr }: Result, reason = ''): void {
  expect(exitCode, stdout + stderr).toBe(1)
  expect(stdout).toContain('violated')
  expect(unwrapped(stdout)).toContain(reason)
}

/** A report may break its lines at any space. */
export function unwrapped(report: string): string {
  return report.replace(/\s+/g, ' ')
}
