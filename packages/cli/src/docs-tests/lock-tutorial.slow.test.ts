import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn, shrinkToEnd } from '../testing/command.ts'
import { blocksOf, textOf } from '../testing/page-shell.ts'

const root = join(import.meta.dirname, '../../../..')
const page = textOf('docs/test/locks.md')

const [newCommand = '', testCommand = ''] = blocksOf('sh', page).map(
  (block) => block.split('\n')[0],
)
const [report = '', redisReport = ''] = blocksOf('text', page)
const [roles = '', job = '', ...edits] = blocksOf('ts', page)
/** The page wraps a long line. */
const unwrapped = (text: string) => text.replace(/\s+/g, ' ')

async function starter() {
  const folder = temporaryFolder()
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction')
  const run = (command: string, ...more: string[]) =>
    quorateIn(folder, ...command.split(' ').slice(2), ...more)
  await run(newCommand)
  const read = (name: string) => readFileSync(join(folder, 'billing', name), 'utf8')
  const replace = (name: string, old = '', replacement = '') => {
    expect(read(name)).toContain(old)
    writeFileSync(join(folder, 'billing', name), read(name).replaceAll(old, replacement))
  }
  const fence = () => {
    replace('ledger.ts', edits[0], edits[1])
    replace('worker.ts', edits[2], edits[3])
  }
  return { run, read, replace, fence }
}

test('a pause of the holder makes the starter pay an invoice twice', async () => {
  const { run } = await starter()
  const flags = '--fault pause:holder@0s,acting+13s --for 15s --rate 2 --no-shrink'.split(' ')
  const { exitCode, stdout } = await run(testCommand, ...flags)
  expect(exitCode).toBe(1)
  expect(stdout).toContain('breaks the property ‘one holder at a time’')
  expect(stdout).toMatch(/locks receives LeaseGrant from client.*Range reply from locks: billing/s)
  expect(stdout).toMatch(/× act\(\) → accepted.*ledger receives POST \/payments\/1/s)
  expect(stdout).toContain("Quorate's own store, not etcd's code")
})

test('the starter pays an invoice twice, as the page shows', { tags: 'long' }, async () => {
  const { run, read } = await starter()
  expect(read('billing.system.ts')).toContain(roles)
  expect(read('worker.ts')).toContain(job)
  const { exitCode, stdout } = await run(testCommand, ...shrinkToEnd)
  expect(exitCode).toBe(1)
  // The page marks the steps that it leaves out with `...`.
  for (const part of report.split('...\n')) expect(unwrapped(stdout)).toContain(unwrapped(part))
  expect(stdout).toContain("Quorate's own store, not etcd's code")
})

test('that seed holds with the fencing token, and the starter overwrites no file', {
  tags: 'long',
}, async () => {
  const { run, fence } = await starter()
  fence()
  expect((await run(testCommand, '--runs', '1', '--details')).stdout).toMatch(
    /^✓ held.*[1-9]\s+refused/s,
  )
  expect(await run(newCommand)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('already'),
  })
})

test.runIf(redisFound)(
  `a restart makes Redis give a token twice, but not etcd or a Redis that syncs${unlessRedis}`,
  { tags: 'long' },
  async () => {
    const { run, replace, fence } = await starter()
    const restart = ['--fault', 'kill:n0@1s+1s', '--for', '8s', '--rate', '3', '--no-shrink']
    fence()
    // The previous test has the second look, which takes most of a run's time.
    replace('billing.system.ts', 'defineSystem({', 'defineSystem({ settleMs: 0,')
    expect((await run(testCommand, ...restart)).stdout).toMatch(/^✓ held/)
    replace('billing.system.ts', 'etcd', 'redis')
    const { stdout } = await run(testCommand, ...restart)
    expect(unwrapped(stdout)).toContain(redisReport.replace('...\n', ''))
    replace('billing.system.ts', "    locks: { service: 'redis' },\n", edits[4])
    expect((await run(testCommand, ...restart)).stdout).toMatch(/^✓ held/)
  },
)
