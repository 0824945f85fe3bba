import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const examples = join(import.meta.dirname, '../../../../examples/chains')
const eventually = { timeout: 120_000, interval: 300 }

/** A folder with `coin.ts`, and with `hasty.ts`: a signed chain that finalises a block after one more. */
function project() {
  const folder = temporaryFolder()
  copyFileSync(join(examples, 'coin.ts'), join(folder, 'coin.ts'))
  const aura = readFileSync(join(examples, 'aura.ts'), 'utf8')
  const hasty = aura.replace(/final\(head.*/s, 'final: (head) => head.ancestor(1) })')
  writeFileSync(join(folder, 'hasty.ts'), hasty)
  const run = (command: string) => quorateIn(folder, ...command.split(' '))
  const json = async (command: string) => JSON.parse((await run(`${command} --json`)).stdout)
  const refuse = async (command: string, reason: string) => {
    const { exitCode, stderr } = await run(command)
    expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining(reason)])
    expect(exitCode).toBe(2)
  }
  return { run, json, refuse }
}

test('a mined chain converges after a partition and a kill, and its finality is not called held', async () => {
  const { verdict, properties, faults, chain } = await project().json(
    'chaos ./coin.ts --nodes 3 --faults partition,kill --rounds 2 --param intervalMs=100 --data out',
  )
  expect(verdict).toBe('held')
  expect(faults).toHaveLength(2)
  expect(properties).toMatchObject([
    { name: 'equal states', status: 'held', examined: { count: 3 } },
    { name: 'convergence', status: 'held', examined: { count: 2 } },
    { name: 'recovery', status: 'held' },
  ])
  expect(chain.finalityNotCheckedBecause).toContain('probabilistic')
})

test('a signed chain that undoes a final block violates its promise', async () => {
  // The run ends at the first violation.
  const { exitCode, stdout } = await project().run(
    'chaos ./hasty.ts --nodes 2 --faults partition --rounds 30 --param intervalMs=50 --data out',
  )
  expect(stdout).toMatch(/× the head extends the finalised block +node \d disconnected block/)
  expect(stdout).toMatch(/undone final blocks +\S+ in \d+ reorg/)
  expect(exitCode).toBe(1)
})

test('a chain is partitioned and healed by hand, and status shows the fork and the undone blocks', async () => {
  const { run, json, refuse } = project()
  await refuse('chaos --heal', "'quorate-data' has no cluster")
  onTestFinished(async () => void (await run('down')))
  const port = await firstOfFreePorts(2)
  await run(`up ./hasty.ts --nodes 2 --param intervalMs=50 --detach --port ${port}`)
  await refuse('chaos --partition 0', 'give two or more sides')
  await refuse('chaos --partition 0|2', "'2' is not a node")
  await refuse('chaos --partition 0|1 --for 5s', 'leave out --for')

  expect((await json('chaos --partition 1|rest')).sides).toMatchObject([
    { nodes: [1] },
    { nodes: [0] },
  ])
  await expect
    .poll(async () => (await run('status')).stdout, eventually)
    .toMatch(/has forked after height \S+:\n( {2}a branch of \S+ blocks \(\S+ final\): \S+\n){2}/)

  expect((await run('chaos --heal')).exitCode).toBe(0)
  await expect.poll(() => json('status'), eventually).toMatchObject({ fork: null })
  const metrics = await Promise.all(
    [port, port + 1].map(async (one) => (await fetch(`http://127.0.0.1:${one}/metrics`)).text()),
  )
  expect(metrics.join('')).toMatch(/^quorate_chain_undone_final_blocks_total [1-9]/m)
  await run('down')
  await refuse('chaos --heal', 'is not running')
})
