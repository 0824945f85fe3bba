import { chmodSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { type BackupInfo, backupFile } from '../storage/backup-file.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { writeBackupFile } from './backup-files.ts'
import { fileVersion, StaleBackupError } from './backup-replacement.ts'
import { raiseRevision } from './new-revision.ts'

function backup(revision: number, info: Partial<BackupInfo> = {}): Buffer {
  const { snapshot } = raiseRevision(new EtcdStore().pieces(), revision - 1)
  return Buffer.concat([...backupFile({ cluster: '', isLocal: false, ...info }, snapshot)])
}

const local = (revision: number, lastTerm: number) => backup(revision, { isLocal: true, lastTerm })

const ofMembers = (revision: number, ids: string, info: Partial<BackupInfo> = {}) =>
  backup(revision, { directoryIds: [...ids], ...info })

function pathWith(content: Buffer): string {
  const path = join(temporaryDirectory(), 'backup')
  writeFileSync(path, content)
  return path
}

const namesBeside = (path: string) => readdirSync(dirname(path)).sort()

test.each([
  ['a lower revision', backup(701), backup(1)],
  ['a lower revision under another name', backup(701), backup(1, { cluster: 'new' })],
  ['an unconfirmed copy with a higher revision', backup(41), local(61, 1)],
  ['an unconfirmed copy with the same revision', backup(41), local(41, 1)],
  ['a copy from an earlier term', local(41, 2), local(61, 1)],
  ['another cluster with a higher revision', ofMembers(2, 'abc'), ofMembers(3, 'def')],
  ['another cluster without a quorum', ofMembers(3, 'abc'), ofMembers(2, 'd', { isLocal: true })],
  ['a cluster with another name and no ids', backup(2), backup(3, { cluster: 'new' })],
  ['a lower revision with ids', backup(3), ofMembers(2, 'abc')],
])('a backup is kept, once, if %s replaces it', async (_, old, next) => {
  const path = pathWith(old)
  const { kept } = await writeBackupFile(path, [next])
  expect(kept?.warning).toContain(`kept as ${kept?.file}`)
  expect([readFileSync(path), readFileSync(kept?.file ?? '')]).toEqual([next, old])
  await writeBackupFile(path, [next])
  expect(namesBeside(path)).toEqual([
    'backup',
    expect.stringMatching(`^backup.revision-${kept?.revision}-`),
  ])
})

test.each([
  ['an earlier backup', backup(1), backup(2)],
  ['a backup from before two members were replaced', ofMembers(1, 'abc'), ofMembers(2, 'cde')],
  ['an unconfirmed copy', local(2, 5), backup(2)],
  ['a copy from an earlier term', local(2, 1), local(2, 2)],
  ['another kind of file', Buffer.from('text'), local(2, 1)],
])('%s is replaced and not kept', async (_, old, next) => {
  const path = pathWith(old)
  await writeBackupFile(path, [next])
  expect([namesBeside(path), readFileSync(path)]).toEqual([['backup'], next])
})

test.each([
  ['the earlier backup', 0],
  ['the new backup', 1],
])('if only %s has no ids, one file is kept, however often that repeats', async (_, parity) => {
  const night = (revision: number) =>
    revision % 2 === parity ? backup(revision) : ofMembers(revision, 'abc')
  const path = pathWith(night(2))
  const warnings: (string | undefined)[] = []
  for (const revision of [3, 4, 5, 6])
    warnings.push((await writeBackupFile(path, [night(revision)])).kept?.warning)
  expect(warnings.filter(Boolean)).toEqual([expect.stringContaining('0.8 or earlier')])
  expect(namesBeside(path)).toEqual(['backup', 'backup.unknown-cluster'])
  expect([readFileSync(path), readFileSync(`${path}.unknown-cluster`)]).toEqual([6, 2].map(night))
})

test('a concurrent backup of another cluster is kept, and does not supersede this one', async () => {
  const path = pathWith(ofMembers(1, 'a'))
  const versionAtStart = fileVersion(path)
  await writeBackupFile(path, [ofMembers(3, 'a')])
  const { kept } = await writeBackupFile(path, [ofMembers(2, 'b')], { versionAtStart })
  expect([readFileSync(path), kept?.revision]).toEqual([ofMembers(2, 'b'), 3])
})

test('an unconfirmed copy with a lower revision is refused', async () => {
  const path = pathWith(backup(3))
  await expect(writeBackupFile(path, [local(2, 9)])).rejects.toThrow(StaleBackupError)
  expect([namesBeside(path), readFileSync(path)]).toEqual([['backup'], backup(3)])
})

test.skipIf(process.platform === 'win32')(
  'a file that this user may not read is kept, also by concurrent backups (needs POSIX permissions)',
  async () => {
    const path = pathWith(backup(9))
    chmodSync(path, 0o000)
    chmodSync(dirname(path), 0o777)
    // Root may read everything.
    const user = process.geteuid?.() ?? 0
    process.seteuid?.(user || 65534)
    const backups = Promise.all([1, 2, 3].map(() => writeBackupFile(path, [backup(1)])))
    const written = await backups.finally(() => process.seteuid?.(user))
    // A slow caller may move another caller's new backup aside too.
    const kept = written
      .map((one) => one.kept)
      .find((one) => one && (statSync(one.file).mode & 0o777) === 0)
    const file = kept?.file ?? ''
    expect(kept?.warning).toContain(`kept as ${file}, because this user may not read it`)
    chmodSync(file, 0o600)
    expect([readFileSync(path), readFileSync(file)]).toEqual([backup(1), backup(9)])
  },
)

test('concurrent writers keep a file once, and do not overwrite another with its revision', async () => {
  const olds = [backup(9), local(9, 1)]
  const path = pathWith(backup(1))
  for (const old of olds) {
    writeFileSync(path, old)
    await Promise.all([1, 2, 3].map((revision) => writeBackupFile(path, [backup(revision)])))
  }
  const kept = namesBeside(path).slice(1)
  expect(kept.map((name) => readFileSync(join(dirname(path), name))).sort(Buffer.compare)).toEqual(
    olds.sort(Buffer.compare),
  )
})

test('a backup that a later one has overtaken leaves that one in place', async () => {
  const path = pathWith(backup(1))
  const versionAtStart = fileVersion(path)
  await writeBackupFile(path, [backup(3)])
  await writeBackupFile(path, [backup(2)], { versionAtStart })
  expect([namesBeside(path), readFileSync(path)]).toEqual([['backup'], backup(3)])
})

test('a backup removes only the abandoned temporary files of its own path', async () => {
  const path = pathWith(backup(1))
  const part = (digit: number) => `${digit}0000000-0000-4000-8000-000000000000.part`
  const [abandoned, active] = [`backup.${part(1)}`, `backup.${part(2)}`]
  const others = [`backup.daily.${part(3)}`, 'backup.mine.part']
  for (const name of [abandoned, active, ...others]) {
    writeFileSync(join(dirname(path), name), '')
    if (name !== active) utimesSync(join(dirname(path), name), 0, 0)
  }
  await writeBackupFile(path, [backup(2)])
  expect(namesBeside(path)).toEqual(['backup', active, ...others])
})
