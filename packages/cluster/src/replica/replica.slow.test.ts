import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, expectTypeOf, onTestFinished, test } from 'vitest'
import { pollOptions, take } from '../testing/library-clients.ts'
import { quickRaft } from '../testing/start-cluster.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { createReplica, type ReplicaOptions } from './create-replica.ts'
import { CommandError } from './machine.ts'
import { recoverReplica } from './recover-replica.ts'

async function prepareReplicas(count: number) {
  const members = (await freePorts(count)).map((port) => `127.0.0.1:${port}`)
  const folder = temporaryDirectory()
  const parameters = { ...quickRaft, snapshotEntries: 20, trailingEntries: 0 }
  return (self: number) => ({
    members,
    self,
    directory: `${folder}/${self}`,
    parameters,
    timeoutMs: pollOptions.timeout,
  })
}

type Bank = { balances: Map<string, bigint> }

const bank = {
  state: { balances: new Map<string, bigint>() },
  commands: {
    pay({ balances }: Bank, account: string, amount: bigint) {
      const balance = (balances.get(account) ?? 0n) + amount
      if (balance < 0n) throw new Error('not enough money')
      balances.set(account, balance)
      return balance
    },
  },
}

async function startBank(options: Omit<ReplicaOptions<object, never>, 'machine'>) {
  const replica = await createReplica({ ...options, machine: bank })
  onTestFinished(() => replica.close())
  return replica
}

test('commands through any replica run once, and reach a late replica and a restarted one by snapshots', async () => {
  const optionsOf = await prepareReplicas(3)
  const [a, b, c] = await Promise.all([
    startBank(optionsOf(0)),
    startBank(optionsOf(1)),
    startBank(optionsOf(2)),
  ])
  await c.ready()
  await c.close()
  expectTypeOf(a.run.pay).toEqualTypeOf<(account: string, amount: bigint) => Promise<bigint>>()
  const changes = await b.watch('note')
  await a.put('note', 'kept')
  expect(await take(changes, 1)).toMatchObject([{ value: 'kept' }])
  const balances = await Promise.all(
    Array.from({ length: 60 }, (_, i) => (i % 2 ? a : b).run.pay('ada', 1n)),
  )
  expect(new Set(balances).size).toBe(60)
  const lock = await a.lock('job', { ttlSeconds: 30 })
  const late = await startBank(optionsOf(2))
  expect(await late.read((state) => state)).toEqual({ balances: new Map([['ada', 60n]]) })
  expect(await late.get('note')).toBe('kept')
  const next = late.lock('job')
  await a.close()
  expect((await next).token).toBeGreaterThan(lock.token)
  const again = await startBank(optionsOf(0))
  expect(await again.read((state) => state.balances.get('ada'))).toBe(60n)
})

test('errors of commands reach their caller, reads are copies, and observers see changes', async () => {
  const replica = await startBank((await prepareReplicas(1))(0))
  const seen = replica.observe(({ balances }) => balances.get('ada'))
  const both = take(seen, 2)
  await expect(replica.run.pay('ada', -1n)).rejects.toEqual(new CommandError('not enough money'))
  await expect(replica.run.pay((() => {}) as never, 1n)).rejects.toThrow(
    'pay.arguments[0] is not plain data',
  )
  await expect(replica.read(undefined as never)).rejects.toThrow('need a function that selects')
  const copy = await replica.read(({ balances }) => balances)
  copy.set('ada', 100n)
  expect(await replica.run.pay('ada', 5n)).toBe(5n)
  expect(await both).toEqual([undefined, 5n])
  const end = seen.next()
  await replica.close()
  expect((await end).done).toBe(true)
})

test('a replica stops if its log has a command that its machine lacks', async () => {
  const own = (await prepareReplicas(1))(0)
  const first = await startBank(own)
  await first.run.pay('ada', 1n)
  await first.close()
  const failure = new Promise(
    (_, onFailure) => void createReplica({ ...own, onFailure }).catch(onFailure),
  )
  await expect(failure).rejects.toThrow("the log has the command 'pay'")
})

test('invalid options are rejected before any port is opened', async () => {
  const own = (await prepareReplicas(1))(0)
  const wrong: [object, string][] = [
    [{ self: 1 }, 'a number from 0 to 0'],
    [{ directory: undefined }, 'directory is missing'],
    [{ peers: [] }, "'peers' is not an option"],
    // Without the check, the unknown parameter would still keep it from listening.
    [{ bind: 'not loopback', parameters: { speed: 1 } }, 'give tls, or insecure'],
    [{ parameters: { speed: 1 } }, 'speed'],
    [{ machine: { state: 0, commands: {} } }, 'its state is an object'],
    [
      { machine: { state: { one: new AbortController() }, commands: {} } },
      'state.one is not plain data',
    ],
    [{ machine: { state: {}, commands: { later: async () => {} } } }, 'not async'],
  ]
  for (const [options, reason] of wrong)
    await expect(createReplica({ ...own, ...options })).rejects.toThrow(reason)
})

test('a lost directory is reported to onFailure before any call fails, and calls name it too', async () => {
  const optionsOf = await prepareReplicas(3)
  const [, , lost] = await Promise.all([0, 1, 2].map((index) => startBank(optionsOf(index))))
  await lost?.run.pay('ada', 7n)
  await lost?.close()
  const failures: string[] = []
  const onFailure = ({ message }: Error) => failures.push(message)
  const empty = await startBank({ ...optionsOf(2), directory: temporaryDirectory(), onFailure })
  const lostData = /has lost its data.* with an empty one and 'join: true'$/
  await expect(empty.ready().finally(() => failures.push('rejected'))).rejects.toThrow(lostData)
  expect(failures).toEqual([expect.stringMatching(lostData), 'rejected'])
})

test('recoverReplica refuses an emptied directory, and makes a new cluster from a survivor', async () => {
  const optionsOf = await prepareReplicas(3)
  const replicas = await Promise.all([0, 1, 2].map((index) => startBank(optionsOf(index))))
  await replicas[0]?.run.pay('ada', 7n)
  await Promise.all(replicas.map((replica) => replica.close()))
  const from = temporaryDirectory()
  await (await startBank({ ...optionsOf(1), directory: from })).close()
  const options = { from, directory: temporaryDirectory(), machine: bank }
  await expect(recoverReplica(options)).rejects.toThrow('check that it was not emptied')
  const { directory } = optionsOf(0)
  const fromSurvivor = { ...options, from: directory, directory: temporaryDirectory() }
  expect(await recoverReplica(fromSurvivor)).toEqual({
    damage: undefined,
    mayHaveLostWrites: true,
    directories: [expect.objectContaining({ directory, isUsed: true, droppedWrites: 0 })],
  })
  const { damage } = await recoverReplica({ ...options, others: [directory] })
  expect(damage).toContain(`${from} was left out`)
  const first = await startBank({ ...optionsOf(0), directory: options.directory, join: true })
  expect((await first.put('k', 'v')).revision).toBeGreaterThan(1e9)
  const second = await startBank({ ...optionsOf(1), directory: temporaryDirectory(), join: true })
  expect(await second.run.pay('ada', 1n)).toBe(8n)
})
