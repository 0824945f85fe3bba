import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { calls, encodeCall, putRequest } from '@quorate/state-machines/etcd'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Disk } from '../storage/disk.ts'
import { pollOptions } from '../testing/library-clients.ts'
import { prepareReplicas } from '../testing/prepare-replicas.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { readReplicaBackup } from './backup.ts'
import type { ReplicaEvent } from './events.ts'
import { encodeEntry } from './machine/formats.ts'
import { holdWalk } from './machine/testing/held-walk.ts'
import type { AnyMachine } from './machine.ts'
import { MachineStore } from './machine-store.ts'
import { restoreReplica } from './recover-replica.ts'
import { SwitchBackups } from './switch-backups.ts'

type List = { items: unknown[] }
const listOf = (itemOf: (item: number) => unknown) => ({
  state: { items: [] } as List,
  commands: { push: ({ items }: List, item: number) => items.push(itemOf(item)) },
})
const list = listOf((item) => item)
const after = (previous: AnyMachine, migrate = (_: List): List => ({ items: [] })) => ({
  ...list,
  commands: previous.commands as typeof list.commands,
  version: (previous.version ?? 1) + 1,
  previous,
  migrate,
})
const name = 'before-version-2.backup'
const push = (item: number) => encodeEntry({ name: 'push', arguments: [item] })
const put = (key: string) => encodeCall({ call: calls.put, request: putRequest.encode({ key }) })
const migrate = (to: number) => encodeEntry({ kind: 'migrate', from: to - 1, to, seed: 0 })

/** The store of a replica that has just started. */
function storeIn(directory: string, machine: AnyMachine = after(list)) {
  const store = new MachineStore(machine)
  const events: ReplicaEvent[] = []
  const backups = new SwitchBackups(directory, (event) => events.push(event))
  store.switchBackups = backups
  store.coordinator = {
    hashRequested: () => {},
    resultsSettled: () => {},
    deferredEntriesRan: () => {},
    fail: (error) => expect.unreachable(error.message),
    maySnapshot: true,
    isStateWrong: false,
    confirmState: async () => true,
  }
  const run = async (...log: Uint8Array[]) => {
    for (const entry of log) store.apply(entry)
    await store.deferred.finished()
    await backups.finished()
  }
  return { store, events, run }
}

async function storeFrom(path: string): Promise<MachineStore<object>> {
  const store = new MachineStore<object>(list as AnyMachine)
  withoutPauses(store.restoring((await readReplicaBackup(path)).snapshot))()
  return store
}

test('each replica keeps a backup, which the old and the corrected machine can restore', async () => {
  const { start, startThree, folder, at } = await prepareReplicas(3, list)
  const old = await startThree()
  await old[0].run.push(7)
  await old[0].put('key', 'before')
  await Promise.all(old.map((replica) => replica.close()))
  const all = await startThree({ machine: after(list) })
  for (const [index, replica] of all.entries()) {
    await expect.poll(() => replica.status().machine?.version, pollOptions).toBe(2)
    await expect
      .poll(() => replica.events.map(({ message }) => message).join(), pollOptions)
      .toContain(`saved in ${folder}/${index}/${name}`)
  }
  await all[0].put('key', 'after')
  await Promise.all(all.map((replica) => replica.close()))
  for (const [index, machine] of [list, after(list, (state) => state)].entries()) {
    const directory = `${folder}/restored-${index}`
    await restoreReplica({ from: `${folder}/${index}/${name}`, directory, machine })
    const restored = await start(3, { directory, machine, members: [at(3)] })
    expect(await restored.read(({ items }) => items)).toEqual([7])
    expect(await restored.get('key')).toBe('before')
    await restored.close()
  }
})

test('the backup has the keys and the state at the entry, although later keys overtake it', async () => {
  const directory = temporaryDirectory()
  const { store, events, run } = storeIn(directory)
  const release = holdWalk(store.machine)
  const before = [push(1), put('a'), push(2)]
  const running = run(...before, migrate(2), put('b'), push(3), migrate(2))
  release()
  await running
  const expected = new MachineStore(list)
  for (const entry of before) expected.apply(entry)
  expect((await storeFrom(`${directory}/${name}`)).snapshot()).toEqual(expected.snapshot())
  expect(events).toMatchObject([{ level: 'info' }])
  if (process.platform !== 'win32')
    expect(statSync(`${directory}/${name}`).mode & 0o777).toBe(0o600)
})

test('a snapshot waits until the backup is durable, and commands do not', async () => {
  const { store, run } = storeIn(temporaryDirectory())
  let release = () => {}
  const held = new Promise<void>((resolve) => {
    release = resolve
  })
  const sync = vi.spyOn(Disk.prototype, 'syncDirectory').mockReturnValue(held)
  onTestFinished(() => sync.mockRestore())
  const running = run(push(1), migrate(2), push(2))
  await expect.poll(() => store.commandsRun, pollOptions).toBe(3)
  const approval = store.approveSnapshot(new AbortController().signal)
  expect(await Promise.race([approval, sleep(100, 'waiting')])).toBe('waiting')
  release()
  expect(await approval).toBe(true)
  await running
})

test('a replay writes a backup that is missing, and does not replace one that exists', async () => {
  const directory = temporaryDirectory()
  const path = `${directory}/${name}`
  await storeIn(directory).run(push(1), migrate(2))
  const first = readFileSync(path)
  await storeIn(directory, after(listOf((item) => 100 * item))).run(push(1), migrate(2))
  expect(readFileSync(path)).toEqual(first)
  rmSync(path)
  writeFileSync(`${path}.next`, first.subarray(0, 50))
  await storeIn(directory).run(push(1), migrate(2))
  expect([readdirSync(directory), readFileSync(path)]).toEqual([[name], first])
})

test('a cluster that was restored into the directory replaces the backup at its own switch', async () => {
  const directory = temporaryDirectory()
  await storeIn(directory).run(push(1), migrate(2))
  await storeIn(directory).run(push(1), push(2), migrate(2))
  expect((await storeFrom(`${directory}/${name}`)).machine.state).toEqual({ items: [1, 2] })
})

test('only the backups of the last two switches remain, also after a replay', async () => {
  const directory = temporaryDirectory()
  writeFileSync(`${directory}/${name}.copy`, '')
  for (const _ of ['first run', 'replay']) {
    await storeIn(directory, after(after(after(list)))).run(push(1), ...[2, 3, 4].map(migrate))
    expect(readdirSync(directory).sort()).toEqual([
      `${name}.copy`,
      'before-version-3.backup',
      'before-version-4.backup',
    ])
  }
})

test.each<[string, AnyMachine, (directory: string) => void]>([
  ['is not plain data', listOf(() => () => 1), () => {}],
  ['EISDIR', list, (directory) => mkdirSync(`${directory}/${name}.next`)],
])('the switch goes ahead with a warning if the backup fails: %s', async (reason, old, spoil) => {
  const directory = temporaryDirectory()
  spoil(directory)
  const { store, events, run } = storeIn(directory, after(old))
  await run(push(1), migrate(2))
  expect(events).toMatchObject([{ level: 'warning', message: expect.stringContaining(reason) }])
  expect(store.machine.version.number).toBe(2)
  expect(await store.approveSnapshot(new AbortController().signal)).toBe(true)
})

test('a state that a changed command has made is kept only if something vouches for it', async () => {
  const directory = temporaryDirectory()
  const log = [encodeEntry({ name: 'push', arguments: [1], fingerprint: 7 }), migrate(2)]
  const refused = storeIn(directory)
  Object.assign(refused.store.coordinator as object, { confirmState: async () => false })
  await refused.run(...log)
  expect(readdirSync(directory)).toEqual([])
  expect(refused.events[0]?.message).toContain('nothing has vouched')
  await storeIn(directory).run(...log)
  expect(readdirSync(directory)).toEqual([name])
})

test('a replica whose state is wrong removes the backup that it has just written, and no earlier one', async () => {
  const directory = temporaryDirectory()
  const runWrong = () => {
    const { store, run } = storeIn(directory)
    Object.assign(store.coordinator as object, {
      confirmState: async () => false,
      isStateWrong: true,
    })
    return run(push(1), migrate(2))
  }
  await runWrong()
  expect(readdirSync(directory)).toEqual([])
  await storeIn(directory).run(push(1), migrate(2))
  await runWrong()
  expect(readdirSync(directory)).toEqual([name])
})
