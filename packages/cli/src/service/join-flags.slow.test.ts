import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start, temporaryFolder } from '../testing/command.ts'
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
    stderr: expect.stringContaining('has lost its data: restore a backup'),
  })
})

test('an emptied node of up replaces itself, and an emptied majority does not start', async () => {
  const { attempt, run, empty } = await startUp(3)
  await run('down')
  empty(1)
  await run('up --detach')
  await expect.poll(() => run('members'), eventually).toMatch(/node-3 .* voter/)
  expect(await run('get paid')).toBe('yes\n')
  await run('down')
  for (const node of [0, 1]) empty(node)
  expect(await attempt('up --detach')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("run 'quorate recover'"),
  })
})
