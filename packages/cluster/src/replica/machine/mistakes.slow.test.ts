import { copyFileSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { pollOptions } from '../../testing/library-clients.ts'
import { prepareReplicas } from '../../testing/prepare-replicas.ts'
import { quickRaft } from '../../testing/start-cluster.ts'
import type { AnyMachine } from '../machine.ts'
import { testMachine } from '../machine-test/test-machine.ts'
import { recoverReplica, restoreReplica } from '../recover-replica.ts'
import { DivergedError } from './on-divergence.ts'

type Till = { euros: number }
const tillWith = (rate: number) => ({
  state: { euros: 0 },
  commands: { pay: (state: Till, count: number) => (state.euros += rate * count) },
})
const till = tillWith(1)
const eurosOf = ({ euros }: Till) => euros
const poll = <Value>(read: () => Value) => expect.poll(read, pollOptions)

test('a reducer is named when it runs, and again in a replay', async () => {
  const pay = (state: Till, euros: number) => ({ ...state, euros: state.euros + euros })
  const { start } = await prepareReplicas(1, { ...till, commands: { pay } })
  const live = await start(0)
  expect(await live.run.pay(5)).toEqual({ euros: 5 })
  await live.close()
  for (const one of [live, await start(0)])
    await poll(() => one.warnings('machine').join()).toContain("'pay' has returned a changed copy")
})

test('a field that was added without a version is named, in a snapshot from the disk or from a peer', async () => {
  const { start, folder, at } = await prepareReplicas(1, till)
  const parameters = { ...quickRaft, snapshotEntries: 20, trailingEntries: 0 }
  const old = await start(0, { parameters })
  // A snapshot's file appears before the log refers to it, so only a second snapshot shows that the first is in use.
  const snapshots = new Set<string>()
  while (snapshots.size < 2) {
    await old.run.pay(1)
    for (const name of readdirSync(`${folder}/0`))
      if (/^snapshot-\d+$/.test(name)) snapshots.add(name)
  }
  await old.close()
  const machine = { ...till, state: { euros: 0, fines: 0 } }
  const options = { machine, parameters, members: [at(0), at(1)], join: true }
  const restarted = await start(0, options)
  const joined = await start(1, options)
  for (const one of [restarted, joined])
    await poll(() => one.warnings('machine').join()).toContain("the state lacks 'fines'")
})

test('a field that a transferred state lacks is named, and so is a NaN that follows', async () => {
  const { start } = await prepareReplicas(1, till)
  const old = await start(0)
  await old.keepThisState()
  await old.close()
  const fine = (state: Till & { fines: number }) => (state.fines += 1)
  const machine = { state: { euros: 0, fines: 0 }, commands: { pay: fine } }
  const replica = await start(0, { machine: machine as never })
  await replica.run.pay(1)
  await poll(() => replica.warnings('machine')).toEqual([
    expect.stringContaining("the state lacks 'fines'"),
    expect.stringContaining('state.fines is NaN'),
  ])
})

test('a migration that misspells a field is neither previewed nor committed, so a correction loses nothing', async () => {
  const { start } = await prepareReplicas(1, till)
  const old = await start(0)
  await old.run.pay(3)
  await old.close()
  const reading = (field: string) => ({
    ...till,
    version: 2,
    previous: till,
    migrate: (state: object) => ({ euros: 2 * Reflect.get(state, field) }),
  })
  const wrong = await start(0, { machine: reading('euro') })
  await poll(() => wrong.warnings('machine').join()).toMatch(/version 1 goes on.*'euro'/)
  await expect(wrong.read(eurosOf)).rejects.toThrow("migrate reads the property 'euro'")
  await wrong.run.pay(1)
  await wrong.close()
  const corrected = await start(0, { machine: reading('euros') })
  await poll(() => corrected.status().machine?.version).toBe(2)
  expect(await corrected.read(eurosOf)).toBe(8)
})

test('a migration that renames an optional property which no record has yet switches', async () => {
  type Address = { line1: string; line2?: string }
  const add = (state: { all: Address[] }, address: Address) => state.all.push(address)
  const previous = { state: { all: [] as Address[] }, commands: { add } }
  const { start } = await prepareReplicas(1, previous)
  const old = await start(0)
  await old.run.add({ line1: '1 Main St' })
  await old.close()
  const migrate = ({ all }: { all: Address[] }) => ({
    all: all.map(({ line1, line2 }) => ({ street: line1, extra: line2 })),
  })
  const replica = await start(0, {
    machine: { ...previous, version: 2, previous, migrate } as never,
  })
  await poll(() => replica.status().machine?.version).toBe(2)
  expect(replica.warnings('machine')).toEqual([])
})

const garage = {
  state: { cars: new Map<number, number>(), yard: { bikes: [1] } },
  commands: {
    park: (state: { cars: Map<number, number> }, id: number) => state.cars.set(id, 1).size,
  },
}
test.each<[string, NonNullable<AnyMachine['migrate']>]>([
  ['carz', (old) => ({ ...old, cars: new Map(old.carz) })],
  ['bikez', (old) => ({ ...old, yard: { bikes: new Set(old.yard.bikez) } })],
  ['cart', (old) => ({ ...structuredClone(old), cars: new Map(old.cart) })],
])("the test, the preview and the trial all refuse a read of '%s'", async (name, migrate) => {
  const machine = { ...garage, version: 2, previous: garage, migrate }
  const refusal = `migrate reads the property '${name}'`
  expect(() => testMachine(machine, { commands: { park: () => [1] } })).toThrow(refusal)
  const { start } = await prepareReplicas(1, garage)
  const old = await start(0)
  await old.run.park(7)
  await old.close()
  const replica = await start(0, { machine })
  await poll(() => replica.warnings('machine').join()).toContain(refusal)
  const size = ({ cars }: typeof garage.state) => cars.size
  await expect(replica.read(size)).rejects.toThrow(refusal)
  expect(await replica.read(size, { previous: size as never })).toBe(1)
})

test("another application's backup and directory are refused", async () => {
  const commands = { pay: (state: { books: number }) => (state.books += 1) }
  const { start, folder } = await prepareReplicas(1, { state: { books: 0 }, commands })
  const replica = await start(0)
  // The log then holds the state itself, as a snapshot does.
  await replica.keepThisState()
  await replica.backup(`${folder}/backup`)
  await replica.close()
  const options = { directory: `${folder}/new`, machine: till }
  const refusal = 'the data is of another machine'
  await expect(restoreReplica({ from: `${folder}/backup`, ...options })).rejects.toThrow(refusal)
  await expect(recoverReplica({ from: `${folder}/0`, ...options })).rejects.toThrow(refusal)
})

describe('machine.json', () => {
  async function stoppedAfterPaying(euros: number) {
    const prepared = await prepareReplicas(1, till)
    const replica = await prepared.start(0)
    await replica.run.pay(euros)
    await replica.close()
    return { ...prepared, path: `${prepared.folder}/0/machine.json` }
  }

  test('that is damaged, foreign or old does not make a healthy replica refuse', async () => {
    const other = await stoppedAfterPaying(7)
    const { start, path } = await stoppedAfterPaying(1)
    const first = readFileSync(path, 'utf8')
    const cases = [
      [first.replace(/"hash":\d+/, '"hash":1'), [expect.stringContaining(`${path} is damaged`)]],
      [readFileSync(other.path, 'utf8'), [expect.stringContaining('another data directory')]],
      [undefined, []],
      [first, []],
    ] as const
    for (const [index, [text, warnings]] of cases.entries()) {
      if (text !== undefined) writeFileSync(path, text)
      const replica = await start(0)
      expect(await replica.run.pay(1)).toBe(index + 2)
      expect([replica.warnings('storage'), replica.warnings('divergence')]).toEqual([warnings, []])
      await replica.close()
    }
  })

  test('of any survivor checks a recovery, which says if it had none', async () => {
    const { startThree, folder } = await prepareReplicas(3, till)
    const all = await startThree()
    await all[0].run.pay(1)
    for (const one of all) await poll(() => one.status().machine?.commandsAgreed).toBe(1)
    await Promise.all(all.map((one) => one.close()))
    const [from, ...others] = [`${folder}/0`, `${folder}/1`, `${folder}/2`] as const
    const recovery = { from, others, directory: `${folder}/new`, machine: tillWith(2) }
    for (const holder of [from, ...others]) renameSync(`${holder}/machine.json`, `${holder}.json`)
    for (const holder of [from, ...others]) {
      copyFileSync(`${holder}.json`, `${holder}/machine.json`)
      await expect(recoverReplica(recovery)).rejects.toThrow(DivergedError)
      rmSync(`${holder}/machine.json`)
    }
    expect((await recoverReplica(recovery)).damage).toMatch(/not checked|unchecked/)
  })
})
