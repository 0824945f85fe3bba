import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { interruptedWhileNodeStarts } from '../process/testing/early-interruptions.ts'
import { quorateIn, start } from '../testing/command.ts'

test.each([
  ['up paxos --detach', 'keeps no log'],
  ['up raft+stale-log-elected', 'has a planted bug'],
  ['up --param heartbeatMs=5000', 'heartbeatMs'],
  ['up --port 7200 --peer-port 7202', 'must differ by at least 3'],
  ['up --peer-port 65535', '--peer-port'],
  ['up --data .', 'did not write'],
  ['down', 'has no cluster'],
  ['restore notes', 'was not written by quorate backup'],
  ['chaos --data .', 'is not empty'],
  ['chaos --faults kil', 'mean'],
])('quorate %s is refused in one line, and writes nothing', async (command, reason) => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'notes'), 'mine')
  const { exitCode, stderr } = await quorateIn(folder, ...command.split(' '))
  expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining(reason)])
  expect(exitCode).toBe(2)
  expect(readdirSync(folder)).toEqual(['notes'])
})

test.each(['up', 'chaos'])(
  'Ctrl-C while the nodes of %s start is no usage error',
  async (command) => {
    const [port] = await freePorts(1)
    const words = command === 'up' ? ['up', '--nodes', '1', '--port', `${port}`] : ['chaos']
    const { exitCode, stderr } = await start(words, interruptedWhileNodeStarts, temporaryFolder())
      .result
    expect(stderr).toContain('quorate: interrupted while the nodes were starting\n')
    expect(exitCode).toBe(130)
  },
)

test('--peer-port moves an existing cluster, and the folder stores it', async () => {
  const folder = temporaryFolder()
  const [port, peerPort] = await freePorts(2)
  onTestFinished(async () => void (await quorateIn(folder, 'down')))
  const succeed = async (command: string) => {
    const { exitCode, stdout, stderr } = await quorateIn(folder, ...command.split(' '))
    expect(exitCode, stderr).toBe(0)
    return stdout
  }
  await succeed(`up --detach --nodes 1 --port ${port}`)
  await succeed('down')
  await succeed(`up --detach --peer-port ${peerPort}`)
  expect(await succeed(`members --port ${port}`)).toContain(`127.0.0.1:${peerPort}`)
  expect(readClusterSettings(join(folder, 'quorate-data'))).toMatchObject({ peerPort })
})
