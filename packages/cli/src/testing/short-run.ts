import { expect } from 'vitest'
import type { Result } from './command.ts'

export const short = [
  'run',
  'raft',
  '--nodes',
  '3',
  '--for',
  '2s',
  '--clients',
  '2',
  '--think-time',
  '5ms',
]

/** Expects a usage error: one line on stderr, nothing on stdout, exit code 2. Returns the line. */
export function refusal({ exitCode, stdout, stderr }: Result): string {
  expect(stdout).toBe('')
  expect(stderr).toMatch(/^quorate: [^\n]+\n$/)
  expect(exitCode).toBe(2)
  return stderr
}
