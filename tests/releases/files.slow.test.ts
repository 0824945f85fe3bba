import { readFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { expect, test } from 'vitest'
import {
  quorate,
  quorateIn,
  quorateJson,
  withoutProgress,
} from '../../packages/cli/src/testing/command.ts'
import { copyOf, projectOf, released } from './testing/released-files.ts'

const scenario = '0.1.0/scenario.yaml'

test.for(released('*.trace'))('the events of %s can be listed', async (file) => {
  const { stdout, stderr } = await quorate('replay', copyOf(file), '--events', '0-20')
  expect(stdout.split('\n').length, stderr).toBeGreaterThan(20)
})

test.for(released('chaos.trace'))('%s has its requests and its faults', async (file) => {
  const { stdout, stderr } = await quorate('replay', copyOf(file), '--events', '0-20')
  expect(stdout, stderr).toMatch(/^ 6 +0\.009737 s +node 3 +propose request of client 0$/m)
  expect(stdout).toMatch(/^18 +0\.057329 s +fault\n19 +0\.057329 s +node 0 +crash$/m)
})

test.for(released('{two-votes,lasso}.json'))('%s still shows its violation', async (file) => {
  expect(await quorate('replay', copyOf(file))).toMatchObject({ exitCode: 1, stderr: '' })
})

test.for(released('shrunk.yaml'))('%s still has the verdict that it expects', async (file) => {
  expect(await quorate('run', copyOf(file))).toMatchObject({ exitCode: 0 })
})

test('a scenario runs with its settings', async () => {
  expect(await quorateJson('run', copyOf(scenario))).toMatchObject({
    verdict: 'held',
    scenario: {
      protocol: 'raft',
      nodes: 5,
      faults: ['partition:0,1|2,3,4@2s+2s', 'crash:leader@5s+1s'],
    },
  })
})

test.for(released('sweep.results'))('a sweep completes %s', async (file) => {
  const results = copyOf(file)
  const flags = ['--runs', '12', '--threads', '1', '--results', results]
  const { exitCode, stderr } = await quorate('sweep', copyOf(scenario), ...flags)
  expect(exitCode, stderr).toBe(0)
  expect(readFileSync(results, 'utf8').trim().split('\n').length).toBeGreaterThan(12)
})

test.for(released('plan.json'))('%s still loses its message', async (file) => {
  const folder = dirname(copyOf(file))
  const flags = [
    '--bin',
    copyOf('0.3.0/programs/no-retries.mjs'),
    '--plan',
    'plan.json',
    '--no-shrink',
    '--json',
  ]
  const { exitCode, stdout, stderr } = await quorateIn(folder, 'test', ...flags)
  expect({ exitCode, stderr: withoutProgress(stderr) }).toEqual({ exitCode: 1, stderr: '' })
  expect(JSON.parse(stdout)).toMatchObject({ details: { lost: 1 } })
})

test.for(released('programs/{asert,broadcast,coin,lease-lock,my-chain,my-protocol,register}.ts'))(
  '%s still runs without a violation',
  async (file) => {
    const { exitCode, stdout, stderr } = await quorate('run', copyOf(file))
    expect(exitCode, stdout + stderr).toBe(0)
  },
)

test.for(released('programs/{plan,shutdown-plan}.json'))(
  '%s still shows its stale read',
  async (file) => {
    const words = ['test', 'register.system.ts', '--plan', basename(file), '--no-shrink', '--json']
    const { exitCode, stdout, stderr } = await quorateIn(copyOf(dirname(file)), ...words)
    expect(exitCode, stderr).toBe(1)
    expect(JSON.parse(stdout).properties).toContainEqual(
      expect.objectContaining({ name: expect.stringMatching(/lineariz/), verdict: 'violated' }),
    )
  },
)

test.for(released('programs/billing/plan.json'))('%s still shows two holders', async (file) => {
  const words = ['test', 'billing.system.ts', '--plan', 'plan.json', '--no-shrink']
  const { exitCode, stdout, stderr } = await quorateIn(projectOf(dirname(file)), ...words)
  expect(exitCode, stderr).toBe(1)
  expect(stdout).toContain('‘one holder at a time’')
})
