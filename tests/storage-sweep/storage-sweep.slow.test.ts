import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { longUnless } from '../../packages/primitives/src/testing/long-tier.ts'
import { whyNoPrefix } from './testing/history.ts'

const inTesting = (name: string) => new URL(`testing/${name}`, import.meta.url)

/** The sweep replaces methods of the storage classes, so it has a process of its own. */
function runSweep(flags: string, bug?: string): Promise<{ hasFindings: boolean; report: string }> {
  const planting = bug ? [`--import=${inTesting('planted-bugs.ts')}`] : []
  const words = [
    `--import=${new URL('../setup/source-resolution.ts', import.meta.url)}`,
    ...planting,
    fileURLToPath(inTesting('main.ts')),
    ...flags.split(' '),
  ]
  // The directories of a finding are deleted only if it was expected.
  const env = bug ? { ...process.env, PLANTED_BUG: bug, TMPDIR: temporaryFolder() } : process.env
  return new Promise((resolve) => {
    execFile(process.execPath, words, { env }, (error, stdout, stderr) =>
      resolve({ hasFindings: error !== null, report: stdout || stderr }),
    )
  })
}

test('the history accepts only its prefixes, with or without unanswered writes', () => {
  const history = { sent: ['a', 'unanswered', 'b', 'c'], acknowledged: ['a', 'b', 'c'] }
  const isPrefix = (served: string[]) => whyNoPrefix(served, history) === undefined
  expect(
    [[], ['a', 'b'], ['a', 'unanswered'], ['a', 'unanswered', 'b', 'c']].map(isPrefix),
  ).not.toContain(false)
  expect(
    [['b'], ['a', 'c'], ['a', 'a'], ['a', 'b', 'unanswered'], ['other']].map(isPrefix),
  ).not.toContain(true)
})

test('a short sweep finds nothing', async () => {
  const { hasFindings, report } = await runSweep('--cases 300')
  expect(report).toMatch(/^0 findings in \d+ cases/)
  for (const use of ['start', 'recover', 'back up', 'interrupt']) expect(report).toContain(use)
  expect(hasFindings).toBe(false)
})

const bugs = [
  [
    'recovery ranks a damaged log last',
    'raft-3',
    'checkpoint-N',
    'more directories never give less',
  ],
  ['any whole file is accepted', 'raft-1', 'snapshot-N', 'prefix'],
  [
    'entries after a snapshot without its record are dropped',
    'raft-1',
    'log-N',
    'intact data is kept',
  ],
] as const

// One bug is enough to show in CI that the sweep can fail.
for (const [bug, cluster, file, property] of bugs)
  test(
    `the sweep finds the bug: ${bug}`,
    longUnless(bug === 'any whole file is accepted'),
    async () => {
      const flags = `--cases 5000 --cluster ${cluster} --file ${file} --until ${property.split(' ')[0]}`
      const { hasFindings, report } = await runSweep(flags, bug)
      expect(report).toContain(`\n${property}: `)
      expect(hasFindings).toBe(true)
    },
  )
