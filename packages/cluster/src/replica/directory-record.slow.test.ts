import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { BadRequestError } from '../client/client-errors.ts'
import { pollOptions } from '../testing/library-clients.ts'
import { prepareReplicas } from '../testing/prepare-replicas.ts'
import { quickRaft } from '../testing/start-cluster.ts'
import type { AnyMachine } from './machine.ts'
import { recoverReplica, restoreReplica } from './recover-replica.ts'

type Counts = Record<string, number>
const machineOf = (field: string) => ({
  state: { [field]: 0 } as Counts,
  commands: {
    add: (state: Counts, amount: number) => (state[field] = (state[field] as number) + amount),
  },
})
const stock = machineOf('stock')
const nextVersion = (field: string) => ({
  ...machineOf(field),
  version: 2,
  previous: stock,
  migrate: (old: object) => ({ [field]: Reflect.get(old, 'stock') }),
  untilSwitch: { add: 'wait' },
})
const filesIn = (directory: string) =>
  readdirSync(directory).map((name) => [name, readFileSync(`${directory}/${name}`, 'base64')])

async function prepare() {
  const prepared = await prepareReplicas(1, stock)
  /** Opens a directory, and returns the result of one command. */
  const add = async (directory: string, machine: AnyMachine = stock) => {
    const replica = await prepared.start(0, { directory, machine: machine as never })
    const total = await replica.run.add(1)
    await replica.close()
    return total
  }
  const expectRefusal = async (directory: string, version = 1) => {
    const command = vi.fn()
    const machine = { state: { balance: 0 }, commands: { add: command }, version }
    const before = filesIn(directory)
    const error = await add(directory, machine).catch((thrown: Error) => thrown)
    expect(error).toBeInstanceOf(BadRequestError)
    expect((error as Error).message).toMatch(/^cannot open .* another machine: .*'balance'.*$/)
    expect([filesIn(directory), command.mock.calls]).toEqual([before, []])
  }
  return { ...prepared, add, expectRefusal, directory: `${prepared.folder}/0` }
}

test("another machine is refused a directory's snapshot, and the right machine still opens it", async () => {
  const { start, add, expectRefusal, directory } = await prepare()
  const parameters = { ...quickRaft, snapshotEntries: 5, trailingEntries: 0 }
  const replica = await start(0, { parameters })
  await replica.run.add(1)
  // The first new snapshot may have begun before the command, and the log may not refer to the last one yet.
  const snapshots = new Set(readdirSync(directory))
  for (const { size } = snapshots; snapshots.size < size + 3; ) {
    await replica.put('key', 'value')
    for (const name of readdirSync(directory)) if (/^snapshot-\d+$/.test(name)) snapshots.add(name)
  }
  await replica.close()
  await expectRefusal(directory)
  await (await start(0, { machine: undefined as never })).close()
  await expectRefusal(directory)
  expect(await add(directory)).toBe(2)
})

test('another machine is refused the log that a crash leaves after the first command', async () => {
  const { start, add, expectRefusal, directory, folder } = await prepare()
  const replica = await start(0)
  await replica.run.add(1)
  const crashed = `${folder}/crashed`
  cpSync(directory, crashed, {
    recursive: true,
    filter: (path) => !/\/lock[^/]*$|\.next$/.test(path),
  })
  await replica.close()
  await expectRefusal(crashed)
  await expectRefusal(crashed, 2)
  expect(await add(crashed)).toBe(2)
})

test('another machine that shares a field is refused, since it has none of the commands', async () => {
  const { add, directory } = await prepare()
  await add(directory)
  const other = { state: { stock: 0, cars: 0 }, commands: { park: () => {} } }
  await expect(add(directory, other)).rejects.toThrow("it has commands such as 'add'")
  expect(await add(directory)).toBe(2)
})

test('another machine is refused a restored and a recovered directory', async () => {
  const { start, expectRefusal, directory, folder } = await prepare()
  const replica = await start(0)
  await replica.run.add(1)
  await replica.backup(`${folder}/backup`)
  await replica.close()
  await restoreReplica({ from: `${folder}/backup`, directory: `${folder}/restored` })
  await recoverReplica({ from: directory, directory: `${folder}/recovered`, machine: stock })
  for (const made of [`${folder}/restored`, `${folder}/recovered`]) {
    await expectRefusal(made)
    const opened = await start(0, { directory: made })
    expect([await opened.run.add(1), opened.warnings('storage')]).toEqual([2, []])
    await opened.close()
  }
})

test('a directory opens if no command has run in it, or if it has no record', async () => {
  const { start, add, expectRefusal, directory } = await prepare()
  const replica = await start(0, { machine: machineOf('balance') })
  await replica.put('key', 'value')
  await replica.close()
  expect(await add(directory)).toBe(1)
  await expectRefusal(directory)
  rmSync(`${directory}/machine.json`)
  expect(await add(directory)).toBe(2)
})

test('a new version may rename all fields until the switch, but not after it', async () => {
  const { start, add, directory } = await prepare()
  await add(directory)
  const broken = { ...nextVersion('items'), migrate: () => ({}) }
  const canary = await start(0, { machine: broken })
  await expect.poll(() => canary.warnings('machine').join(), pollOptions).toContain('goes on')
  await canary.close()
  expect(await add(directory, nextVersion('units'))).toBe(2)
  await expect(add(directory, nextVersion('items'))).rejects.toThrow('give it a new version')
})

test('a machine whose commands have deleted its initial fields opens its directory', async () => {
  const { add, directory } = await prepare()
  const replace = (state: Counts) => {
    delete state.stock
    state.sold = (state.sold ?? 0) + 1
    return state.sold
  }
  const machine = { ...stock, commands: { add: replace } }
  expect([await add(directory, machine), await add(directory, machine)]).toEqual([1, 2])
})
