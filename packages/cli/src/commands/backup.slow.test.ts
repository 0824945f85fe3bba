import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { http, post } from '@quorate/cluster/etcd/testing/http-client'
import { startService } from '@quorate/cluster/etcd/testing/service-cluster'
import { readBackupHeader } from '@quorate/cluster/storage/backup-file'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorate } from '../testing/command.ts'

/** Ignores the warnings on stderr. */
const jsonOf = async (...words: string[]) => JSON.parse((await quorate(...words, '--json')).stdout)

test("a new cluster's backup keeps the old cluster's file, although its revision is higher", async () => {
  const folder = temporaryFolder()
  const file = join(folder, 'nightly')
  const { url, port, directoryOf, start, stop } = await startService()
  const save = () => quorate('backup', file, '--port', `${port}`)
  await http('PUT', `${url}/kv/payroll`, 'secret')
  await save()
  const good = readFileSync(file)
  await stop(0)
  rmSync(directoryOf(0), { recursive: true })
  await start(0)
  for (const key of 'ab') await http('PUT', `${url}/kv/${key}`, 'v')
  const { exitCode, stderr } = await save()
  expect(await save()).toMatchObject({ exitCode: 0, stderr: '' })
  const kept = readdirSync(folder).filter((name) => name !== 'nightly')
  expect(kept.map((name) => readFileSync(join(folder, name)))).toEqual([good])
  expect(stderr).toContain(`${kept[0]}, because it is of another cluster`)
  expect(exitCode).toBe(0)
})

test('a lagging member without a quorum does not replace a later backup', async () => {
  const file = join(temporaryFolder(), 'backup')
  const { urlOf, leader, start, stop } = await startService({ nodes: 3 })
  const first = await leader()
  const [lagging, other] = [(first + 1) % 3, (first + 2) % 3]
  const save = (id: number) => quorate('backup', file, '--port', new URL(urlOf(id)).port)
  await http('PUT', `${urlOf(lagging)}/kv/a`, '1')
  await http('GET', `${urlOf(lagging)}/kv/a`)
  await stop(lagging)
  await http('PUT', `${urlOf(first)}/kv/a`, '2')
  await save(first)
  const good = readFileSync(file)
  for (const id of [first, other]) await stop(id)
  await start(lagging)
  expect(await save(lagging)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('was kept, because it goes up to revision 3'),
  })
  expect(readFileSync(file)).toEqual(good)
})

test('a later backup is kept', async () => {
  const folder = temporaryFolder()
  const [file, old] = [join(folder, 'backup'), join(folder, 'old')]
  const { url, port, directoryOf, start, stop } = await startService()
  await http('PUT', `${url}/kv/a`, '1')
  await stop(0)
  cpSync(directoryOf(0), old, { recursive: true })
  await start(0)
  for (const key of 'ab') await http('PUT', `${url}/kv/${key}`, '2')
  const save = (from: number) => quorate('backup', file, '--port', `${from}`)
  expect((await save(port)).stdout).toContain(': 2 keys, up to revision 4\n')

  const good = readFileSync(file)
  const chosen = await jsonOf('backup', file, '--from', old)
  expect([chosen.revision, readFileSync(chosen.keptFile)]).toEqual([2, good])

  writeFileSync(file, good)
  const emptied = await quorate(
    'backup',
    file,
    '--port',
    `${(await startService()).port}`,
    '--json',
  )
  const { keptFile, keptRevision } = JSON.parse(emptied.stdout)
  expect(emptied).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(keptFile) })
  expect([keptRevision, readFileSync(keptFile)]).toEqual([4, good])

  await save(port)
  truncateSync(file, good.length - 1)
  expect(await jsonOf('backup', file, '--from', old)).toMatchObject({ keys: 1, revision: 2 })
  const { lastTerm, directoryIds } = readBackupHeader(readFileSync(file)).info
  expect(lastTerm).toBeGreaterThan(0)
  expect(directoryIds).toHaveLength(1)
  expect(directoryIds).toEqual(readBackupHeader(good).info.directoryIds)
})

test('status exits with 1 while the alarm CORRUPT says that the stores differ', async () => {
  const { url, port } = await startService()
  const status = (...flags: string[]) => quorate('status', '--port', `${port}`, ...flags)
  const raise = (alarm: string) =>
    post(url, 'maintenance/alarm', { action: 'ACTIVATE', memberID: 1, alarm })
  await http('PUT', `${url}/kv/a`, 'v')
  await raise('NOSPACE')
  expect((await status()).exitCode).toBe(0)
  await raise('CORRUPT')
  expect(await status()).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^The members' stores were found to differ/),
  })
  expect(await status('--json')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('"hasCorruptAlarm":true'),
  })
})

test('restore and recover say what they hold, and that an alarm stays raised', async () => {
  const folder = temporaryFolder()
  const file = join(folder, 'backup')
  const { url, port, directoryOf, stop } = await startService()
  for (const key of 'aba') await http('PUT', `${url}/kv/${key}`, 'v')
  await post(url, 'maintenance/alarm', { action: 'ACTIVATE', memberID: 1, alarm: 'NOSPACE' })
  await jsonOf('backup', file, '--port', `${port}`)
  await stop(0)
  const alarm = expect.stringContaining('keeps the alarm NOSPACE')
  expect(await quorate('restore', file, '--data', join(folder, 'a'))).toMatchObject({
    stdout: expect.stringContaining('Restored 2 keys, up to revision 4.'),
    stderr: alarm,
  })
  expect(await jsonOf('restore', file, '--data', join(folder, 'b'))).toMatchObject({
    keys: 2,
    lastRevision: 4,
  })
  expect(await jsonOf('recover', directoryOf(0), '--data', join(folder, 'c'))).toMatchObject({
    warnings: [alarm],
  })
})

test.skipIf(process.platform !== 'linux')(
  'the copy of a running directory is not taken for the original (needs Linux)',
  async () => {
    const folder = temporaryFolder()
    const [file, copy] = [join(folder, 'backup'), join(folder, 'copy')]
    const { url, directoryOf } = await startService()
    await http('PUT', `${url}/kv/a`, 'v')
    execFileSync('cp', ['-a', directoryOf(0), copy])
    expect(await jsonOf('backup', file, '--from', copy)).toMatchObject({ keys: 1 })
    expect((await quorate('backup', file, '--from', directoryOf(0))).stderr).toContain(
      `is in use by process ${process.pid}: stop it`,
    )
  },
)
