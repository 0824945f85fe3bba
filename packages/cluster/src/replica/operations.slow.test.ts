import { cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { BadRequestError, RefusedError } from '../client/client-errors.ts'
import { pollOptions } from '../testing/library-clients.ts'
import { prepareReplicas } from '../testing/prepare-replicas.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { recoverReplica, restoreReplica } from './recover-replica.ts'

const machine = {
  state: { count: 0 },
  commands: { add: (state: { count: number }, amount: number) => (state.count += amount) },
}

const prepare = (count: number) => prepareReplicas(count, machine)
const poll = <Value>(read: () => Value) => expect.poll(read, pollOptions)

test('a machine is replaced and another is moved, and a join beside a missing voter is warned of', async () => {
  const { at, start, startThree } = await prepare(3)
  const [a, b, c] = await startThree()
  await a.run.add(1)
  await a.close()
  await poll(() => c.status().voters.map(({ isReachable }) => isReachable)).toEqual([
    false,
    true,
    true,
  ])
  await poll(() => [b, c].map((one) => one.status().role).sort()).toEqual(['follower', 'leader'])
  const d = await start(3, { members: [1, 2, 3].map(at), join: true })
  await poll(() => c.warnings('members')).toEqual([
    expect.stringContaining(`: node 0 at ${at(0)}.`),
  ])
  await expect(d.removeMember(at(5))).rejects.toThrow(`is not a member: the members are ${at(0)}`)
  await d.removeMember(at(0))
  await poll(() => d.status().voters.map(({ address }) => address)).toEqual([1, 2, 3].map(at))
  await b.close()
  await c.run.add(1)
  await c.moveMember(b.status().id, at(4))
  const moved = await start(1, { members: [4, 2, 3].map(at), self: 0, join: true })
  expect(await moved.run.add(1)).toBe(3)
  expect((await moved.members()).map(({ peerUrls }) => peerUrls)).toEqual(
    [4, 2, 3].map((index) => [`http://${at(index)}`]),
  )
})

test('replicas with join follow new addresses in members', async () => {
  const { at, start, startThree } = await prepare(3)
  const before = await startThree()
  await before[0].run.add(1)
  await Promise.all(before.map((replica) => replica.close()))
  const members = [3, 4, 5].map(at)
  const after = await Promise.all(
    [0, 1, 2].map((self) => start(self, { members, self, join: true })),
  )
  expect(await after[2]?.run.add(1)).toBe(2)
})

test('a replica at the address of a lost one is not removed in its place', async () => {
  const { at, start, startThree } = await prepare(3)
  const before = await startThree()
  await before[0].run.add(1)
  const lost = before[2].status().id
  await Promise.all(before.map((replica) => replica.close()))
  const members = [2, 1, 3].map(at)
  const [, b] = await Promise.all([start(0, { members, self: 0 }), start(1, { members, self: 1 })])
  await poll(() => b.warnings('network')).toContainEqual(
    expect.stringContaining(`If node 2 is gone for good, call removeMember('${lost}')`),
  )
  await expect(b.removeMember(at(2))).rejects.toThrow(`${lost} (unreachable)`)
  await b.removeMember(lost)
  await poll(() => b.status().voters.map(({ address }) => address)).toEqual([2, 1].map(at))
  expect(await b.run.add(1)).toBe(2)
})

test('without a majority, a replica has a status, warns once of each cause, and closes', async () => {
  const { at, start } = await prepare(3)
  const alone = await start(0)
  const stranger = await start(1, { members: [5, 1].map(at), onFailure: () => {} })
  const pending = expect(alone.put('key', 'value')).rejects.toThrow(RefusedError)
  await poll(() => alone.warnings('leader')).toEqual([expect.stringContaining('1 of 3 voters')])
  await poll(() => alone.warnings('network').sort()).toEqual([
    expect.stringMatching(
      /^cannot reach node 1 .* another list of members.* Check 'members' on both/,
    ),
    expect.stringMatching(
      /^cannot reach node 2 .*ECONNREFUSED.* removeMember.* recoverReplica instead$/,
    ),
  ])
  expect(alone.status()).toMatchObject({ role: 'follower', leader: undefined, alarms: [] })
  await Promise.all([alone.close(), stranger.close(), pending])
  expect(alone.status().role).toBe('stopped')
})

test('close lets pending calls finish under their lock, and refuses new ones', async () => {
  const [a, b] = await (await prepare(3)).startThree()
  const { guard } = await a.lock('job', { ttlSeconds: 600 })
  const added = Promise.all(Array.from({ length: 20 }, () => a.run.add(1)))
  const guarded = a.transaction({ when: [guard], do: [{ put: 'key', value: 'guarded' }] })
  const closed = a.close()
  await expect(a.run.add(1)).rejects.toEqual(
    new RefusedError("'add' was not done: the replica is closed", { cause: expect.anything() }),
  )
  await Promise.all([added, guarded, closed])
  await expect(a.get('key')).rejects.toThrow('the replica is closed')
  await expect(a.lock('job')).rejects.toThrow('the replica is closed')
  expect(await b.read(({ count }) => count)).toBe(20)
  expect([await b.get('key'), await b.leader('job')]).toEqual(['guarded', undefined])
})

test('a backup has every acknowledged write, and is verified before it is restored', async () => {
  const { at, folder, start, startThree } = await prepare(3)
  const [a, b] = await startThree()
  const backups = temporaryDirectory()
  const from = `${backups}/backup`
  const large = 'x'.repeat(1 << 20)
  for (const key of ['a', 'b', 'c']) await a.put(key, large)
  await a.run.add(7)
  const { revision, bytes } = await b.backup(from)
  expect(statSync(from)).toMatchObject({ size: bytes, mode: 0o100600 })
  await expect(b.backup(backups)).rejects.toThrow('it is not a regular file')
  await expect(b.backup(`${backups}/missing/backup`)).rejects.toThrow('no such file or directory')
  expect(readdirSync(backups)).toEqual(['backup'])

  const directory = `${folder}/3`
  const restore = (path: string) => restoreReplica({ from: path, directory, machine })
  writeFileSync(`${backups}/damaged`, readFileSync(from).fill(0, 5_000, 5_001))
  await expect(restore(`${backups}/damaged`)).rejects.toThrow('its checksum is wrong')
  await expect(restore(`${backups}/missing`)).rejects.toThrow(BadRequestError)
  await expect(restore(`${folder}/0`)).rejects.toThrow('call recoverReplica')
  expect(existsSync(directory)).toBe(false)
  await restore(from)
  await expect(restore(from)).rejects.toThrow('holds the data of a node')
  const restored = await start(3, { members: [at(3)] })
  expect(await restored.run.add(1)).toBe(8)
  expect(await restored.get('c')).toBe(large)
  expect(restored.status().revision).toBeGreaterThan(revision + 1e9)

  // The restored cluster has new directories, so it keeps the old cluster's file, once.
  await restored.backup(from)
  await restored.backup(from)
  const kept = expect.stringMatching(`^backup.revision-${revision}-`)
  expect(readdirSync(backups)).toEqual(['backup', kept, 'damaged'])
  expect(restored.warnings('storage')).toEqual([expect.stringContaining('of another cluster')])
})

test('a restore and a recovery need bumpRevision if the clock is behind the revision', async () => {
  const { at, folder, start } = await prepare(3)
  const alone = (index: number) => start(index, { members: [at(index)], self: 0 })
  const from = `${temporaryDirectory()}/backup`
  const first = await alone(0)
  await first.run.add(1)
  const { revision } = await first.backup(from)
  await first.close()
  await restoreReplica({ from, directory: `${folder}/1`, machine, bumpRevision: 2 ** 51 })
  const ahead = await alone(1)
  await ahead.backup(from)
  await ahead.close()

  const target = { directory: `${folder}/2`, machine }
  const recovery = { ...target, from: `${folder}/1` }
  const refusal = /ahead of this machine's clock.*pass bumpRevision[^.]*$/
  await expect(restoreReplica({ ...target, from })).rejects.toThrow(refusal)
  await expect(recoverReplica(recovery)).rejects.toThrow(refusal)
  for (const bumpRevision of [-1, 0.5, 2 ** 53])
    await expect(restoreReplica({ ...target, from, bumpRevision })).rejects.toThrow(
      `bumpRevision is ${bumpRevision}`,
    )
  expect(existsSync(target.directory)).toBe(false)
  await recoverReplica({ ...recovery, bumpRevision: 10 })
  const recovered = await alone(2)
  expect(await recovered.run.add(1)).toBe(2)
  expect(recovered.status().revision).toBe(revision + 2 ** 51 + 10)
})

test('a backup with fewer commands keeps the earlier file, and warns once', async () => {
  const { folder, start } = await prepare(1)
  const backups = temporaryDirectory()
  const path = `${backups}/backup`
  await (await start(0)).close()
  cpSync(`${folder}/0`, `${folder}/copy`, { recursive: true })
  const used = await start(0)
  await used.run.add(1)
  await used.backup(path)
  await used.close()
  const good = readFileSync(path)
  const oldCopy = await start(0, { directory: `${folder}/copy` })
  await oldCopy.backup(path)
  await oldCopy.backup(path)
  const kept = readdirSync(backups).filter((name) => name !== 'backup')
  expect(kept.map((name) => readFileSync(`${backups}/${name}`))).toEqual([good])
  expect(oldCopy.warnings('storage')).toEqual([
    expect.stringContaining(`${kept[0]}, because it has the state after 1 command,`),
  ])
})

test('a store compacts before it refuses, and accepts writes again once keys are deleted', async () => {
  const [a, b, c] = await (await prepare(3)).startThree({ quotaBytes: 1_000_000 })
  const value = 'x'.repeat(50_000)
  const overwrite = async (replica: typeof a) => {
    for (let count = 0; count < 25; count += 1) await replica.put('document', value)
  }
  await Promise.all([a, b, c].map(overwrite))
  await expect(a.put('large', value.repeat(21))).rejects.toThrow('database space exceeded')
  expect(a.status().alarms).toEqual([])
  const fill = async () => {
    for (let count = 0; count < 25; count += 1) await b.put(`key/${count}`, value)
  }
  await expect(fill()).rejects.toThrow('database space exceeded')
  await expect(a.lock('job')).rejects.toThrow('database space exceeded')
  await poll(() => c.warnings('space')).toContainEqual(expect.stringContaining('of 1000000 bytes'))
  expect(c.status()).toMatchObject({ alarms: ['NOSPACE'], quotaBytes: 1_000_000 })
  // The member that raised the alarm is not needed to disarm it.
  await b.close()
  for (let count = 0; count < 5; count += 1) await a.delete(`key/${count}`)
  await poll(() => c.status().alarms).toEqual([])
  await (await a.lock('job')).release()
})

test('a write that is larger than the quota raises no alarm, also if history nearly fills the store', async () => {
  const replica = await (await prepare(1)).start(0, { quotaBytes: 1_000_000 })
  const value = 'x'.repeat(50_000)
  for (let count = 0; count < 19; count += 1) await replica.put('document', value)
  await expect(replica.put('large', value.repeat(21))).rejects.toThrow('database space exceeded')
  expect(replica.status()).toMatchObject({ alarms: [], sizeBytes: expect.closeTo(950_000, -5) })
})

test('historyRevisions limits the history, and an error in onEvent only causes a warning', async () => {
  const { start } = await prepare(1)
  await expect(start(0, { historyRevisions: 1e6 })).rejects.toThrow('the maximum is 100000')
  await expect(start(0, { quotaBytes: 0 })).rejects.toThrow('quotaBytes is 0')
  await expect(start(0, { join: true })).rejects.toThrow('join needs the address')
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const onEvent = () => {
    throw new Error('a bug')
  }
  const replica = await start(0, { historyRevisions: 2, onEvent })
  for (let count = 0; count < 5; count += 1) await replica.put('key', 'value')
  await poll(() => replica.get('key', { revision: 2 }).catch(String)).toMatch('CompactedError')
  const printed = () => warn.mock.calls.map(([message]) => message).join('\n')
  await poll(printed).toMatch(/onEvent failed \(a bug\).* is the leader/)
  expect(await replica.run.add(1)).toBe(1)
})
