import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { newExercise, solvedExercise } from './testing/solved-exercise.ts'

/** Cuts the random runs to a fifth, and makes the full check a brief search that proves nothing. */
function shorten(file: string): void {
  const shortened = readFileSync(file, 'utf8')
    .replace('check: {}', "check: { search: 'bitstate', memory: '1kB' }")
    .replace(/(walks|seeds): (6|\d\d)\b/g, (_, name, count) => `${name}: ${Math.ceil(count / 5)}`)
  writeFileSync(file, shortened)
}

describe.each([
  { name: 'paxos', stageCount: 8 },
  { name: 'raft', stageCount: 9 },
] as const)('the $name exercise', ({ name, stageCount }) => {
  test('fails rule 1.1 as it is written', async () => {
    const parent = temporaryFolder()
    const created = await quorateIn(parent, 'new', 'mine', '--exercise', name)
    const words = /npx quorate (.*)/.exec(created.stdout)![1]!.split(' ')
    const { stdout, stderr, exitCode } = await quorateIn(parent, ...words)
    expect(stdout).toMatch(/^× Stage 1: elect a leader\n.*rule 1\.1 .*Passed 0 of/s)
    expect(stderr).toBe('See it in the lab: quorate check ./mine --stage 1 --open\n')
    expect(exitCode).toBe(1)
  })

  test(
    'passes the stages with the solution, but not a full check that is inconclusive',
    longUnless(name === 'paxos'),
    async () => {
      const folder = solvedExercise(name)
      shorten(join(folder, 'stages.ts'))
      shorten(join(folder, 'checks/searches.ts'))
      const { stdout, exitCode } = await quorateIn(folder, 'check', '.')
      expect(stdout).toContain(
        `Passed ${stageCount - 1} of ${stageCount} stages. Stage ${stageCount} is inconclusive.`,
      )
      expect(stdout).not.toContain('too large')
      expect(exitCode).toBe(3)
    },
  )
})

test('an endless loop fails the stage, with its method and the run up to it', async () => {
  const folder = solvedExercise('raft', [['this.votes.add(from)', 'while (true) {}']])
  const { stdout, exitCode } = await quorateIn(folder, 'check', '.', '--call-limit', '500ms')
  expect(stdout).toMatch(/did not return.*onRequestVoteReply\s+\(node\.ts:\d+\)/s)
  expect(stdout).toMatch(/node 0: candidate.*node 0 receives requestVoteReply from node 1/s)
  expect(exitCode).toBe(1)
})

test.each([
  ['new mine --exercise raft', 'mine exists already'],
  ['check mine --stage 10', 'mine has the stages 1 to 9'],
  ['check mine --nodes 5', '--nodes does not apply to an exercise'],
  ['check raft --stage 1', '--stage needs the folder of an exercise'],
  ['check .', 'a folder without a file stages.ts'],
])('quorate %s is refused', async (command, message) => {
  const parent = join(newExercise('raft'), '..')
  expect(await quorateIn(parent, ...command.split(' '))).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  })
})
