import { cpSync, existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const eventually = { timeout: 60_000, interval: 200 }

/** A cluster of `up` with one key. */
async function startUp(nodes: number) {
  const folder = temporaryFolder()
  const port = await firstOfFreePorts(nodes + 1)
  const attempt = (command: string) => quorateIn(folder, ...command.split(' '))
  const run = async (command: string) => {
    const { exitCode, stdout, stderr } = await attempt(command)
    expect(exitCode, stderr).toBe(0)
    return stdout
  }
  onTestFinished(async () => void (await attempt('down')))
  await run(`up --detach --nodes ${nodes} --port ${port}`)
  await run('put paid yes')
  const empty = (node: number) =>
    rmSync(join(folder, 'quorate-data', `node-${node}`), { recursive: true })
  return { folder, port, attempt, run, empty }
}

test('a lone node of up accepts a newcomer, and founds no second cluster once it is emptied', async () => {
  const { folder, port, attempt, run, empty } = await startUp(1)
  const flags = `--protocol raft --data other --listen 127.0.0.1:${port + 1} --join 127.0.0.1:${port}`
  const other = start(['node', ...flags.split(' ')], {}, folder)
  onTestFinished(() => void other.process.kill('SIGKILL'))
  await expect.poll(() => run('members'), eventually).toMatch(/node-1 .* voter/)
  other.process.kill('SIGKILL')
  await other.result
  await run('down')
  empty(0)
  expect(await attempt('up --detach')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('has lost its data. If members that you joined by hand'),
  })
})

test('up names an old copy of a directory, and replaces it once it is moved aside', async () => {
  const { folder, attempt, run, empty } = await startUp(3)
  const [current, old] = [join(folder, 'quorate-data', 'node-1'), join(folder, 'old')]
  await run('down')
  cpSync(current, old, { recursive: true })
  await run('up --detach')
  await run('put later yes')
  await run('down')
  empty(1)
  renameSync(old, current)
  // On a slow machine, the first start may announce the cluster before the node has exited.
  if ((await attempt('up --detach')).exitCode === 0) {
    await expect.poll(() => existsSync(join(current, 'refused')), eventually).toBe(true)
    await run('down')
  }
  expect(await attempt('up --detach')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('node-1 is an old copy'),
  })
  renameSync(current, old)
  await run('up --detach')
  await expect.poll(() => run('members'), eventually).toMatch(/node-3 .* voter/)
  expect(await run('get later')).toBe('yes\n')
})

test('an emptied majority of up does not start', async () => {
  const { attempt, run, empty } = await startUp(3)
  await run('down')
  for (const node of [0, 1]) empty(node)
  expect(await attempt('up --detach')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("run 'quorate recover'"),
  })
})
