import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const eventually = { timeout: 120_000, interval: 200 }

/** @param paid what the rule `applyReward` stores, as source text */
function project(paid: string) {
  const folder = temporaryFolder()
  writeFileSync(
    join(folder, 'chain.mjs'),
    `import { defineChain } from 'quorate'
export default defineChain({
  name: 'rewards', intervalMs: 100,
  apply(state, text) { state.set('last', text) },
  applyReward(state, node, amount, { height }) { state.set('reward ' + height, ${paid}) },
})`,
  )
  const run = (command: string) => quorateIn(folder, ...command.split(' '))
  const json = async (command: string) => JSON.parse((await run(`${command} --json`)).stdout)
  const up = async () => {
    onTestFinished(async () => void (await run('down')))
    const port = await firstOfFreePorts(2)
    expect((await run(`up ./chain.mjs --nodes 2 --detach --port ${port}`)).exitCode).toBe(0)
    return port
  }
  return { run, json, up }
}

test('status shows the hash of the final state, and the block at which the states are equal', async () => {
  const { run, json, up } = project('amount')
  const port = await up()
  const chain = async () => {
    const response = await fetch(`http://127.0.0.1:${port}/status`)
    return ((await response.json()) as { chain: object }).chain
  }
  // The hash of the empty genesis state has only zeros.
  await expect
    .poll(chain, eventually)
    .toMatchObject({ finalStateHash: expect.stringMatching(/^(?!0+$)[\da-f]{16}$/) })
  const { states } = await json('status')
  expect(states).toMatchObject({ result: 'equal', groups: [{}], notCompared: [] })
  expect(await run('status')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^endpoint.* final state\n.*same state at height/s),
  })
})

test('status exits with 1, and begins with the nodes whose states differ after the same block', async () => {
  const { run, json, up } = project('process.pid')
  await up()
  await expect
    .poll(async () => (await json('status')).states, eventually)
    .toMatchObject({ result: 'different', groups: [{}, {}] })
  const { stdout, exitCode } = await run('status')
  expect([exitCode, (await run('status --json')).exitCode]).toEqual([1, 1])
  expect(stdout).toMatch(
    /^The nodes have different states after the same block, at height \d+:\n( {2}state \w+: \S+\n){2}.* is not pure, or the nodes run different rules/,
  )
})

test('chaos reports nodes whose states differ after the same block', async () => {
  const { exitCode, stdout } = await project('process.pid').run(
    'chaos ./chain.mjs --nodes 2 --data out',
  )
  expect(stdout).toMatch(/× equal states +after the same block at height/)
  expect(exitCode).toBe(1)
})

test('chaos reports a state that a restart has changed, even on a single node', async () => {
  const { verdict, properties } = await project('process.pid').json(
    'chaos ./chain.mjs --nodes 1 --faults kill --rounds 3 --data out',
  )
  expect(verdict).toBe('violated')
  expect(properties[0]).toMatchObject({
    name: 'equal states',
    evidence: expect.stringContaining('before a fault'),
  })
})
