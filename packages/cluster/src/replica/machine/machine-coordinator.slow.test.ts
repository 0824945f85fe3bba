import { createHash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { RefusedError } from '../../client/client-errors.ts'
import { pollOptions } from '../../testing/library-clients.ts'
import { prepareReplicas } from '../../testing/prepare-replicas.ts'
import { quickRaft } from '../../testing/start-cluster.ts'
import { recoverReplica } from '../recover-replica.ts'
import { DivergedError } from './on-divergence.ts'

type List = { items: unknown[] }
const listWith = (itemOf: (given: number) => unknown) => ({
  state: { items: [] } as List,
  commands: {
    push: ({ items }: List, given: number) => void items.push(itemOf(given)),
    pop: ({ items }: List) => void items.pop(),
  },
})
const list = listWith((given) => given)
const itemsOf = ({ items }: List) => items
const parameters = { ...quickRaft, snapshotEntries: 10, trailingEntries: 0 }
const poll = <Value>(read: () => Value) => expect.poll(read, pollOptions)
const closeAll = (replicas: { close(): Promise<void> }[]) =>
  Promise.all(replicas.map((one) => one.close()))

function failures() {
  const errors: Error[] = []
  return { errors, onFailure: (error: Error) => void errors.push(error) }
}

describe('replicas that differ', () => {
  test('one stops, names the commands, and is given the right state while commands go on', async () => {
    const { at, start, startThree } = await prepareReplicas(3, list)
    const { errors, onFailure } = failures()
    const wrong = listWith((given) => (given === 2 ? 'wrong' : given))
    const [a, , c] = await startThree((index) => (index === 2 ? { machine: wrong, onFailure } : {}))
    await a.run.push(1)
    await poll(() => c.status().machine).toMatchObject({ commandsAgreed: 1, agreement: 'agreed' })
    await a.run.push(2)
    await poll(() => errors).toEqual([expect.any(DivergedError)])
    expect(errors[0]?.message).toContain('after command 2 (push)')
    await expect(c.read(itemsOf, { stale: true })).rejects.toThrow('state differs')
    await poll(() => a.warnings('divergence')).toEqual([
      expect.stringContaining(`the state of ${at(2)} differs from that of the majority`),
    ])
    let isKept = false
    const kept = a.keepThisState().then(() => (isKept = true))
    const items = [1, 2]
    for (; !isKept; items.push(3)) await a.run.push(3)
    await kept
    expect(await (await start(2, { machine: wrong })).read(itemsOf)).toEqual(items)
  })

  test('do not agree on a replay that none of them had, after a restart with a corrected command', async () => {
    const { startThree, start } = await prepareReplicas(3, list)
    const all = await startThree((index) => ({ machine: listWith(() => index + 10) }))
    await all[0].run.push(1)
    for (const one of all) await poll(() => one.status().machine?.agreement).toBe('no majority')
    await closeAll(all.slice(1))
    const [corrected] = await Promise.all([start(1), start(2)])
    await expect(corrected.read(itemsOf)).rejects.toThrow('keepThisState')
    await all[0].keepThisState()
    await corrected.ready()
    expect(await corrected.read(itemsOf)).toEqual([10])
  })

  test('a healthy one does not answer beside only a peer whose replay differs', async () => {
    const { start, startThree } = await prepareReplicas(3, list)
    const all = await startThree()
    await all[0].run.push(1)
    for (const one of all) await one.ready()
    await closeAll(all)
    const { errors, onFailure } = failures()
    const [healthy] = await Promise.all([
      start(0),
      start(1, { machine: listWith((given) => -given), onFailure }),
    ])
    await poll(() => healthy.status().machine?.agreement).toBe('no majority')
    await expect(healthy.run.push(2)).rejects.toThrow('Start any replica that is down')
    await start(2)
    await poll(() => errors).toEqual([expect.any(DivergedError)])
    await healthy.ready()
    expect(await healthy.read(itemsOf)).toEqual([1])
  })

  test('one whose program changes the state outside a command stops, even without further commands', async () => {
    let kept: unknown[] = []
    const keeping = {
      ...list,
      commands: {
        ...list.commands,
        push: ({ items }: List, given: number) => {
          items.push(given)
          kept = items
        },
      },
    }
    const { startThree, folder } = await prepareReplicas(3, list)
    const { errors, onFailure } = failures()
    const [a, , c] = await startThree((index) =>
      index === 2 ? { machine: keeping as never, onFailure } : {},
    )
    await a.run.push(1)
    await poll(() => c.status().machine).toMatchObject({ commandsAgreed: 1, agreement: 'agreed' })
    kept.push('stray')
    await expect(c.backup(`${folder}/backup`)).rejects.toThrow(RefusedError)
    await poll(() => errors).toEqual([expect.any(DivergedError)])
    expect(c.warnings('divergence').join()).toContain('outside a command')
  })

  test('none answers without a majority, also after a restart, until one is picked', async () => {
    const { start, startThree } = await prepareReplicas(3, list)
    const optionsOf = (index: number) => ({ machine: listWith(() => index), parameters })
    const all = await startThree(optionsOf)
    await all[0].run.push(1)
    for (const one of all) await poll(() => one.status().machine?.agreement).toBe('no majority')
    await expect(all[1].read(itemsOf)).rejects.toThrow('call keepThisState()')
    await expect(all[1].run.pop()).rejects.toThrow(RefusedError)
    await all[2].close()
    const again = await start(2, optionsOf(2))
    await expect(again.read(itemsOf)).rejects.toThrow('no majority')
    await all[1].keepThisState()
    for (const one of [all[0], all[1], again]) {
      await one.ready()
      expect(await one.read(itemsOf)).toEqual([1])
    }
  })

  test('only warn if they are told to', async () => {
    const { startThree } = await prepareReplicas(3, list)
    const [a, b] = await startThree((index) => ({
      machine: listWith(() => index),
      onDivergence: 'warn',
    }))
    await a.run.push(1)
    await poll(() => b.warnings('divergence')).toHaveLength(1)
    expect(await b.read(itemsOf)).toEqual([1])
  })

  test.each([
    ['another initial state', { ...list, state: { items: [0] } }, 'before the first command'],
    ['an instance of a class', listWith(() => new Error()), 'state.items[0] is not plain data'],
  ])('one with %s stops', async (_, machine, message) => {
    const { start } = await prepareReplicas(3, list)
    const { errors, onFailure } = failures()
    const [a] = await Promise.all([start(0), start(1), start(2, { machine, onFailure })])
    if (machine.state.items.length === 0) await a.run.push(1)
    await poll(() => errors).toEqual([expect.any(DivergedError)])
    expect(errors[0]?.message).toContain(message)
  })

  test('one that has just diverged saves no snapshot and no backup, so a rollback repairs it', async () => {
    const { start, startThree, folder } = await prepareReplicas(3, list)
    const { errors, onFailure } = failures()
    const wrong = { machine: listWith((given) => -given), onFailure, parameters }
    const [a, , c] = await startThree((index) => (index === 2 ? wrong : {}))
    await Promise.all(Array.from({ length: 30 }, () => a.run.push(1)))
    await expect(c.backup(`${folder}/backup`)).rejects.toThrow(RefusedError)
    await poll(() => errors).toEqual([expect.any(DivergedError)])
    expect(await (await start(2)).read(itemsOf)).toEqual(Array(30).fill(1))
  })

  test('one that was down does not serve a history that a changed command has rewritten', async () => {
    const { start, startThree } = await prepareReplicas(3, list)
    const [a, b, c] = await startThree()
    await c.close()
    await a.run.push(1)
    await b.ready()
    await closeAll([a, b])
    const machine = listWith((given) => -given)
    const changed = await Promise.all([0, 1, 2].map((index) => start(index, { machine })))
    for (const one of changed) await poll(() => one.status().machine?.agreement).toBe('no majority')
    await closeAll(changed)
    for (const one of await startThree()) expect(await one.read(itemsOf)).toEqual([1])
  })

  test('a replay with a changed command is refused, on a single replica, after keepThisState and in a recovery', async () => {
    const { start, folder } = await prepareReplicas(1, list)
    const first = await start(0)
    await first.keepThisState()
    await first.run.push(1)
    await first.close()
    const machine = listWith((given) => -given)
    const changed = await start(0, { machine })
    await expect(changed.read(itemsOf)).rejects.toThrow('another state than before it started')
    await changed.close()
    const recovery = { from: `${folder}/0`, directory: `${folder}/new`, machine }
    await expect(recoverReplica(recovery)).rejects.toThrow(DivergedError)
    const { damage } = await recoverReplica({ ...recovery, onDivergence: 'warn' })
    expect(damage).toContain('the replay of commands 1 to 2 (replace, push) gives another state')
    expect(await (await start(0)).read(itemsOf)).toEqual([1])
  })
})

describe('a snapshot', () => {
  test('keeps a Buffer, and raises no alarm', async () => {
    const digestOf = (given: number) => createHash('sha256').update(`${given}`).digest()
    const { start, startThree } = await prepareReplicas(3, listWith(digestOf))
    const [a, , c] = await startThree({ parameters })
    await c.close()
    for (let i = 0; i < 40; i += 1) await a.run.push(i)
    const late = await start(2, { parameters })
    expect(await late.read(({ items }) => items[0])).toStrictEqual(digestOf(0))
    expect([late.status().machine?.agreement, late.warnings('divergence')]).toEqual(['agreed', []])
  })

  test('follows a keepThisState that has failed', async () => {
    const { start, folder } = await prepareReplicas(
      1,
      listWith((given) => given || new Error()),
    )
    const replica = await start(0, { parameters })
    await replica.run.push(0)
    await expect(replica.keepThisState()).rejects.toThrow('is not plain data')
    await replica.run.pop()
    const hasSnapshot = () => readdirSync(`${folder}/0`).some((name) => /^snapshot-\d+$/.test(name))
    await poll(() => replica.run.push(1).then(hasSnapshot)).toBe(true)
  })

  test('that fails stops nobody, and a corrected machine can recover the data', async () => {
    const { start, folder } = await prepareReplicas(
      1,
      listWith((given) => (given === 0 ? new Error() : given)),
    )
    const replica = await start(0, { parameters })
    for (let i = 0; i < 30; i += 1) await replica.run.push(i)
    await poll(() => replica.warnings('storage').join()).toContain(
      'state.items[0] is not plain data',
    )
    await replica.close()
    const recover = (machine: typeof list) =>
      recoverReplica({ from: `${folder}/0`, directory: `${folder}/new`, machine })
    await expect(recover(listWith(() => new Error()))).rejects.toThrow(
      'Pass a machine whose commands',
    )
    await recover(list)
    expect(
      await (await start(0, { machine: list, directory: `${folder}/new` })).read(itemsOf),
    ).toHaveLength(30)
  })
})

test('a restarted replica gives no reader its initial state', async () => {
  const { start, startThree } = await prepareReplicas(3, list)
  const all = await startThree()
  await all[0].run.push(1)
  await closeAll(all)
  const alone = await start(0, { timeoutMs: 300 })
  const first = alone.observe(itemsOf).next()
  await expect(alone.read(itemsOf, { stale: true })).rejects.toThrow('no leader')
  await start(1)
  expect((await first).value).toEqual([1])
})

test('a replica shows the size of its state, and warns of a large state and a large result', async () => {
  const { start } = await prepareReplicas(1, {
    state: { blob: new Uint8Array() },
    commands: {
      grow(state: { blob: Uint8Array }, bytes: number) {
        state.blob = new Uint8Array(bytes)
      },
      dump: () => 'x'.repeat(200_000),
    },
  })
  const replica = await start(0)
  await replica.run.dump()
  await replica.run.grow(41e6)
  await poll(() => replica.warnings('space').join()).toContain(
    'more than 40 MB, and its limit is 50',
  )
  expect(replica.warnings('machine').join()).toContain("'dump' has returned more than 100 kB")
  expect((replica.status().machine?.sizeBytes as number) / 1e6).toBeCloseTo(41)
  expect(replica.metrics()).toMatch(/^quorate_machine_state_size_bytes 41\d{6}$/m)
  expect(replica.metrics()).toMatch(/^etcd_server_has_leader 1$/m)
})

describe('a new release', () => {
  const doubling = (migrate: (old: List) => List) => ({
    ...listWith((given) => 2 * given),
    version: 2,
    previous: list,
    migrate,
  })
  const second = doubling(({ items }) => ({ items: items.map((item) => 2 * Number(item)) }))

  test('switches once all have it, and replays old entries with the old commands', async () => {
    const { start, startThree } = await prepareReplicas(3, list)
    const [a, b, c] = await startThree((index) => (index < 2 ? { machine: second } : {}))
    await a.run.push(1)
    expect([await a.read(itemsOf), await c.read(itemsOf)]).toEqual([[2], [1]])
    await c.close()
    await a.run.push(2)
    expect(a.status().machine).toMatchObject({ version: 1, newestVersion: 2 })
    const upgraded = await start(2, { machine: second })
    for (const one of [a, b, upgraded])
      await poll(() => one.status().machine).toMatchObject({ version: 2, needsPrevious: false })
    await upgraded.run.push(3)
    await closeAll([a, b, upgraded])
    const [cleaned] = await startThree({
      machine: { ...listWith((given) => 2 * given), version: 2 },
    })
    expect(await cleaned.read(itemsOf)).toEqual([2, 4, 6])
  })

  test('can repair a state that is not plain data', async () => {
    type Users = { users: Record<string, object> }
    const previous = {
      state: { users: {} } as Users,
      commands: { put: ({ users }: Users, id: string) => void Reflect.set(users, id, { id }) },
    }
    const { start } = await prepareReplicas(1, previous)
    const first = await start(0)
    for (const id of ['a', '__proto__']) await first.run.put(id)
    await poll(() => first.warnings('machine').join()).toContain("the key '__proto__'")
    await first.close()
    const migrate = ({ users }: Users) => ({ users: { ...users } })
    const repaired = await start(0, { machine: { ...previous, version: 2, previous, migrate } })
    await poll(() => repaired.status().machine).toMatchObject({ version: 2, agreement: 'agreed' })
    expect(await repaired.read(({ users }) => users)).toStrictEqual({ a: { id: 'a' } })
  })

  test('whose migration throws leaves the old version running, until every replica has the correction', async () => {
    const { at, start, startThree } = await prepareReplicas(3, list)
    const all = await startThree()
    await all[0].run.push(1)
    await closeAll(all)
    const machine = doubling(() => expect.unreachable('a bug'))
    const [a, b] = await Promise.all([start(0, { machine: second }), start(1, { machine: list })])
    await a.ready()
    const broken = await start(2, { machine })
    await broken.ready()
    await b.close()
    const others = [a, await start(1, { machine: second })]
    const warnings = () => [broken, ...others].flatMap((one) => one.warnings('machine')).join()
    await poll(warnings).toContain(`fails at ${at(2)}, so version 1 goes on`)
    await expect(broken.read(itemsOf)).rejects.toThrow('its migration from version 1 fails')
    await broken.run.push(2)
    await closeAll([broken, ...others])
    const [corrected] = await startThree({ machine: second })
    await poll(() => corrected.status().machine?.version).toBe(2)
    expect(await corrected.read(itemsOf)).toEqual([2, 4])
  })

  test('cannot use a new command while a member lacks it, even one that is down', async () => {
    const more = {
      ...list,
      commands: { ...list.commands, clear: (state: List) => void state.items.splice(0) },
    }
    const { at, start, startThree } = await prepareReplicas(3, more)
    const [a, , c] = await startThree((index) => (index === 2 ? { machine: list as never } : {}))
    await expect(a.run.clear()).rejects.toThrow(`${at(2)} lacks that command`)
    await c.close()
    await expect(a.run.clear()).rejects.toThrow(`${at(2)} lacks that command`)
    await (await start(2)).ready()
    await poll(() => a.run.clear().catch(String)).toBeUndefined()
  })
})
