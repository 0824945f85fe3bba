import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { newExercise, solvedExercise } from './testing/solved-exercise.ts'

test.each([
  { name: 'paxos', lastStage: 8 },
  { name: 'raft', lastStage: 9 },
] as const)(
  'the $name exercise passes the full check with the solution',
  async ({ name, lastStage }) => {
    const words = ['check', '.', '--stage', String(lastStage)]
    const { stdout, exitCode } = await quorateIn(solvedExercise(name), ...words)
    expect(stdout).toMatch(/^✓ .*simulated runs.*states model-checked.*steps of deep search/)
    expect(exitCode).toBe(0)
  },
)

test('an endless loop in a simulation is shown with the run up to it', async () => {
  const loop = [
    '  sendHeartbeats() {',
    '  sendHeartbeats() {\n    while (this.log.length > 20) {}',
  ] as const
  const { stdout, exitCode } = await quorateIn(
    solvedExercise('raft', [loop]),
    'check',
    '.',
    '--stage',
    '3',
  )
  expect(stdout).toMatch(/Two clients.*did not return.*: leader.*receives appendEntries/s)
  expect(exitCode).toBe(1)
})

test('--open serves the run that breaks a rule', async () => {
  // The bundle of the tests has no lab.
  const launcher = fileURLToPath(new URL('../../bin/quorate.js', import.meta.url))
  const env = { ...process.env, DISPLAY: '', WAYLAND_DISPLAY: '' }
  const command = spawn(process.execPath, [launcher, 'check', newExercise('paxos'), '--open'], {
    env,
  })
  onTestFinished(() => void command.kill('SIGINT'))
  let served: unknown
  for await (const line of createInterface(command.stderr)) {
    if (!line.startsWith('http:')) continue
    const url = new URL(line)
    served = await (await fetch(new URL(url.hash.split('=')[1] + url.search, url))).json()
    break
  }
  expect(served).toMatchObject({ verdicts: [{}, { property: 'rule 1.1', status: 'violated' }] })
})
