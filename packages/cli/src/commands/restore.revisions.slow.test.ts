import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { http } from '@quorate/cluster/etcd/testing/http-client'
import { readIdentity } from '@quorate/cluster/members/member-identity'
import { ensureNodeKey } from '@quorate/cluster/network/node-keys'
import { raiseRevision } from '@quorate/cluster/recovery/new-revision'
import { backupFile } from '@quorate/cluster/storage/backup-file'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const three = '--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3'

/** A folder with the file `backup`, which is of a cluster with these directory ids. */
function folderWithBackup(directoryIds: readonly string[] = ['a', 'b', 'c'], revision = 1) {
  const folder = temporaryFolder()
  const { snapshot } = raiseRevision(new EtcdStore().pieces(), revision - 1)
  const chunks = backupFile({ cluster: '', isLocal: false, directoryIds }, snapshot)
  writeFileSync(join(folder, 'backup'), Buffer.concat([...chunks]))
  const run = (command: string) => quorateIn(folder, ...command.split(' '))
  const succeed = async (command: string) => {
    const { exitCode, stdout, stderr } = await run(command)
    expect(exitCode, stderr).toBe(0)
    return stdout
  }
  return { folder, run, succeed }
}

test('a write after a restore gets a higher revision than a write that the restore has lost', async () => {
  const { folder, run, succeed } = folderWithBackup()
  const port = await firstOfFreePorts(2)
  const up = () => succeed(`up --nodes 1 --port ${port} --peer-port ${port + 1} --detach`)
  const put = async () => (await http('PUT', `http://127.0.0.1:${port}/kv/k`, 'v')).json
  onTestFinished(async () => void (await run('down')))
  await up()
  await succeed('backup store.backup --timeout 60s')
  const before = await put()
  await succeed('down')
  renameSync(join(folder, 'quorate-data'), join(folder, 'old'))
  await succeed('restore store.backup --nodes 1')
  await up()
  expect((await put()).revision).toBeGreaterThan(before.revision)
})

test.each([
  ['--data new', ['a', 'b', 'c']],
  ['--data new --nodes 1 --id 0', ['a', 'b', 'c']],
  ['--data new --mark-compacted', ['a']],
  ['--data-dir new --name a --initial-cluster a=http://127.0.0.1:1', ['a', 'b', 'c']],
  ['--data-dir new', ['a']],
  ['--data-dir new', []],
])('restore %s of the members %j takes the revision from the clock', async (flags, ids) => {
  const { succeed } = folderWithBackup(ids)
  const earliest = raiseRevision(new EtcdStore().pieces(), 'auto').revision
  const { revision } = JSON.parse(await succeed(`restore backup ${flags} --json`))
  expect(revision).toBeGreaterThanOrEqual(earliest)
})

test.each([
  'restore backup --id 1 --data',
  'restore backup --id 1 --bump-revision auto --data',
  'restore backup --data-dir',
  `restore backup --name b ${three} --data-dir`,
  'recover old --nodes 3 --id 1 --data',
])('%s is refused, and its number gives the same store at any time', async (command) => {
  const { folder, run, succeed } = folderWithBackup()
  await succeed('restore backup --data old --bump-revision 0')
  const earliest = raiseRevision(new EtcdStore().pieces(), 'auto').revision
  const { exitCode, stderr } = await run(`${command} first`)
  expect([exitCode, readdirSync(folder)]).toEqual([2, ['backup', 'old']])
  expect(stderr).toMatch(/^quorate: .*a move from a stopped etcd.*\n$/)
  const [number, zero] = stderr.match(/(?<=--bump-revision )\d+/g) ?? []
  expect([Number(number) + 1 >= earliest, zero]).toEqual([true, '0'])
  for (const data of ['first', 'second'])
    expect(await succeed(`${command} ${data} --bump-revision ${number}`)).toContain(
      `continues at revision ${(Number(number) + 1).toLocaleString('en-US')}, so open watches fail`,
    )
  const clusterOf = (data: string) => readIdentity(join(folder, data))?.initialCluster
  expect(clusterOf('second')).toEqual(clusterOf('first'))
})

test('the directory ids in a backup do not change the cluster that it is restored to', async () => {
  const clusterFrom = async (ids: readonly string[]) => {
    const { folder, succeed } = folderWithBackup(ids)
    await succeed('restore backup --id 0 --data new --bump-revision 7')
    return readIdentity(join(folder, 'new'))?.initialCluster.backup
  }
  const withoutIds = await clusterFrom([])
  expect([withoutIds?.length, await clusterFrom(['a', 'b'])]).toEqual([64, withoutIds])
})

test('--bump-revision 0 keeps the revision, and a number that stays behind the clock is warned of', async () => {
  const { succeed } = folderWithBackup(['a'], 5)
  expect(await succeed('restore backup --data a --bump-revision 0')).toMatch(
    /^The new cluster continues at revision 5\.$/m,
  )
  expect(await succeed('restore backup --data b --bump-revision 1000')).toContain(
    'at revision 1,005. If an earlier cluster got that far',
  )
})

test('the key that a failed join has left does not prevent a restore', async () => {
  const { folder, succeed } = folderWithBackup()
  mkdirSync(join(folder, 'new'))
  ensureNodeKey(join(folder, 'new'))
  expect(await succeed('restore backup --nodes 1 --id 0 --data new')).toContain('Restored')
})

test('a given number gets no promise, since it may have been used before or be meant for other data', async () => {
  const { revision } = raiseRevision(new EtcdStore().pieces(), 'auto')
  const command = `restore backup --id 0 --data new --bump-revision ${revision}`
  const reused = await folderWithBackup().succeed(command)
  expect(reused).toContain('has used the same number, fencing tokens repeat')
  expect(reused).not.toContain('do not repeat')
  expect(await folderWithBackup(['a'], revision).succeed(command)).toContain(
    "which is ahead of this machine's clock",
  )
})

test.each(['restore backup', 'restore backup --id 0', 'recover old'])(
  '%s needs a number if the clock is behind the revision',
  async (command) => {
    const { folder, run, succeed } = folderWithBackup(['a'], 2 ** 51)
    await succeed('restore backup --data old --nodes 1 --bump-revision 0')
    expect(await run(`${command} --data new`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/ahead of this machine's clock.*--bump-revision/),
    })
    expect(readdirSync(folder)).toEqual(['backup', 'old'])
    await succeed(`${command} --data new --bump-revision 1000`)
  },
)
