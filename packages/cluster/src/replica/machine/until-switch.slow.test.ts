import { expect, expectTypeOf, test } from 'vitest'
import { RefusedError } from '../../client/client-errors.ts'
import { pollOptions } from '../../testing/library-clients.ts'
import { prepareReplicas } from '../../testing/prepare-replicas.ts'
import { createReplica } from '../create-replica.ts'
import { currentCommand } from './current-command.ts'

const poll = <Value>(read: () => Value) => expect.poll(read, pollOptions)

interface Units {
  units: number
  payments: Map<number, { units: number }>
}
interface Cents {
  cents: number
  payments: Map<number, { units: number }>
}

const first = {
  state: { units: 0, payments: new Map() } as Units,
  commands: {
    pay: (state: Units, units: number) => (state.units += units),
    fill(state: Units, count: number) {
      for (let id = 0; id < count; id += 1) state.payments.set(id, { units: id })
    },
  },
}
const undeclared = {
  version: 2,
  previous: first,
  migrate: ({ units, payments }: Units): Cents => ({ cents: 100 * units, payments }),
  state: { cents: 0, payments: new Map() } as Cents,
  commands: {
    pay: (state: Cents, cents: number) => (state.cents += cents),
    refund: (state: Cents, cents: number) => (state.cents -= cents),
    now: () => currentCommand().timeMs,
  },
}
const second = {
  ...undeclared,
  untilSwitch: {
    pay: { arguments: (cents: number) => [cents / 100], result: (units: number) => 100 * units },
    refund: 'wait',
  },
}

/** Two replicas have the new release, and the third has the first. */
async function duringUpgrade(machine: typeof second) {
  const prepared = await prepareReplicas(3, machine)
  const [a, b, c] = await prepared.startThree((index) =>
    index === 2 ? { machine: first as never } : {},
  )
  const old = c as object as Awaited<ReturnType<typeof createReplica<Units, typeof first.commands>>>
  const finish = () => old.close().then(() => prepared.start(2))
  return { a, b, old, finish }
}

test('a converted call pays the right amount before, during and after the switch', async () => {
  const { a, b, old, finish } = await duringUpgrade(second)
  expect(await a.run.pay(250)).toBe(250)
  expect(await old.read(({ units }) => units)).toBe(2.5)
  await expect(a.run.now()).rejects.toThrow('lacks version 2')
  const refund = b.run.refund(50)
  let paid = 250
  const payers = [a, a, b].map(async (replica) => {
    for (; replica.status().machine?.version === 1; paid += 25) await replica.run.pay(25)
  })
  const [upgraded] = await Promise.all([finish(), refund, ...payers])
  expect(await upgraded.read(({ cents }) => cents)).toBe(paid - 50)
  const beforeMs = Date.now()
  expect(await b.run.now()).toBeGreaterThanOrEqual(beforeMs)
  expect(a.warnings('machine')).toEqual([])
})

test('a call that waits for the switch is refused in the end, and an undeclared change gets a warning', async () => {
  const { at, start } = await prepareReplicas(2, second)
  await start(1, { machine: first as never })
  const replica = await start(0, {
    machine: { ...undeclared, untilSwitch: { refund: 'wait' } },
    timeoutMs: 500,
  })
  await replica.ready()
  const error = await replica.run.refund(1).catch((error: unknown) => error)
  expect(error).toBeInstanceOf(RefusedError)
  expect(String(error)).toContain(`${at(1)} lacks version 2`)
  expect(replica.warnings('machine')).toEqual([expect.stringContaining("version 2 changes 'pay'")])
})

test.each([
  ['adds a field', undeclared.migrate, 'That is cheap'],
  [
    'rewrites each record',
    (old: Units) => {
      for (const payment of old.payments.values()) payment.units += 0
      return undeclared.migrate(old)
    },
    'copies the whole state',
  ],
])(
  'until the switch, readers get the old state or a preview: the migration %s',
  async (_, migrate, cost) => {
    const { a, old, finish } = await duringUpgrade({ ...second, migrate })
    const options = { previous: (state: object) => `${(state as Units).units} units` }
    const select = ({ cents }: Cents) => `${cents} cents`
    await old.run.fill(3_000)
    await old.run.pay(1)
    const observed = a.observe(select, options)
    expect([await a.read(select, options), (await observed.next()).value]).toEqual([
      '1 units',
      '1 units',
    ])
    expect(a.warnings('machine')).toEqual([])
    for (const cents of [200, 300]) {
      await old.run.pay(1)
      expect(await a.read(({ cents, payments }) => [cents, payments.get(7)])).toEqual([
        cents,
        { units: 7 },
      ])
    }
    expect(a.warnings('machine')).toEqual([expect.stringContaining(cost)])
    await finish()
    await poll(() => a.read(select, options)).toBe('300 cents')
    expect((await observed.next()).value).toBe('300 cents')
  },
)

test.each([
  ['shares', (_: Units) => {}],
  ['copies', (old: Units) => void old.payments.set(-1, { units: 0 })],
])(
  'no reader gets what the switch has yet to decide, from a preview that %s the state',
  async (_, change) => {
    type Drawn = Cents & { id: number; isChosen: boolean; day: number }
    const migrate = (old: Units): Drawn => {
      change(old)
      const { random, timeMs } = currentCommand()
      const [id, isChosen] = [random.below(1e9), random.bernoulli(0.01)]
      return { ...undeclared.migrate(old), id, isChosen, day: Math.floor(timeMs / 86_400_000) }
    }
    const { a, old, finish } = await duringUpgrade({ ...second, migrate })
    await old.run.pay(1)
    const fields = ['id', 'isChosen', 'day'] as const
    const readers = fields.map((field) => (state: Cents) => (state as Drawn)[field])
    const answeredIn: unknown[] = []
    const early = [
      ...readers.map((reader) => a.read(reader)),
      ...readers.map(async (reader) => (await a.observe(reader).next()).value),
    ].map((read) => read.finally(() => answeredIn.push(a.status().machine?.version)))
    expect(await a.read(({ cents }) => cents)).toBe(100)
    await finish()
    const values = await Promise.all(early)
    expect(answeredIn).toEqual(Array(6).fill(2))
    expect(values).toEqual(await Promise.all([...readers, ...readers].map((one) => a.read(one))))
  },
)

test('a migration that rejects a time far ahead has previews', async () => {
  const limitMs = Date.now() + 100 * 86_400_000
  const migrate = (old: Units) => {
    if (currentCommand().timeMs > limitMs) throw new Error('the exchange rate has expired')
    return undeclared.migrate(old)
  }
  const { a, old } = await duringUpgrade({ ...second, migrate })
  await old.run.pay(1)
  expect(await a.read(({ cents }) => cents)).toBe(100)
})

test('a read that depends on the switch is refused in the end', async () => {
  const migrate = (old: Units) => ({ ...undeclared.migrate(old), cents: currentCommand().timeMs })
  const { at, start } = await prepareReplicas(2, { ...second, migrate })
  await start(1, { machine: first as never })
  const replica = await start(0, { timeoutMs: 500 })
  await poll(() => replica.run.pay(100)).toBeDefined()
  await poll(() => replica.read(({ cents }) => cents).catch(String)).toMatch(
    `RefusedError: 'read' was not done: its result depends on the time or the random numbers that migrate gets at the switch, and ${at(1)} lacks version 2`,
  )
})

test('a release that skips a version runs no command of an earlier one that merely has the same name', async () => {
  const commands = { refund: undeclared.commands.refund }
  const without = { ...undeclared, commands }
  const third = {
    ...second,
    version: 3,
    previous: without,
    migrate: (old: Cents) => old,
    untilSwitch: {},
  }
  const { start } = await prepareReplicas(1, third)
  const old = await start(0, { machine: first as never })
  await old.run.pay(1)
  await old.close()
  const replica = await start(0)
  await Promise.all([1, 2, 3].map((cents) => replica.run.pay(cents)))
  expect(await replica.read(({ cents }) => cents)).toBe(106)
})

test('before the first command, a new release reads the initial state that the cluster would begin with', async () => {
  const { a, finish } = await duringUpgrade({ ...second, state: { ...second.state, cents: 5 } })
  expect(await a.read(({ cents }) => cents)).toBe(0)
  await poll(() => a.status().machine).toMatchObject({ version: 1, agreement: 'agreed' })
  await finish()
  await poll(() => a.read(({ cents }) => cents)).toBe(5)
  expect(a.warnings('divergence')).toEqual([])
})

test('a machine can be added to replicas that had none', async () => {
  const { start, startThree } = await prepareReplicas(3, first)
  const [a, ...others] = await startThree((index) =>
    index > 0 ? { machine: undefined as never } : {},
  )
  await expect(a.run.pay(1)).rejects.toThrow('lack that command')
  for (const [index, other] of others.entries()) {
    await other.close()
    await (await start(index + 1)).ready()
  }
  await poll(() => a.run.pay(1).catch(String)).toBe(1)
  expect([a, ...others].flatMap((one) => one.warnings('divergence'))).toEqual([])
})

test.each([
  [{ pays: 'wait' }, 'untilSwitch.pays is not a command of this version'],
  [{ pay: 'same' }, "it must be 'same arguments', 'wait', or an object"],
  [{ pay: (cents: number) => [cents] }, "a function in 'arguments' or 'result'"],
  [{ pay: { args: () => [] } }, "a function in 'arguments' or 'result'"],
  [{ refund: 'same arguments' }, "needs the command 'refund', which the previous version lacks"],
  [{ refund: { command: 'repay' } }, "needs the command 'repay'"],
])('%o is refused', async (untilSwitch, message) => {
  const { start } = await prepareReplicas(1, second)
  await expect(start(0, { machine: { ...second, untilSwitch } as never })).rejects.toThrow(message)
})

test("migrate and the option 'previous' get the old state's type", async () => {
  const { at, folder } = await prepareReplicas(1, second)
  const replica = await createReplica({
    machine: {
      version: 2,
      previous: first,
      migrate: ({ units }) => ({ cents: 100 * units }),
      state: { cents: 0 },
      commands: { pay: (state, cents: number) => state.cents + cents },
      untilSwitch: { pay: { arguments: (cents) => [cents / 100], result: (units) => 100 * units } },
    },
    members: [at(0)],
    self: 0,
    directory: folder,
  })
  const cents = await replica.read(({ cents }) => cents, {
    previous(old) {
      expectTypeOf(old).toEqualTypeOf<Readonly<Units>>()
      return 100 * old.units
    },
  })
  await replica.close()
  expect(cents).toBe(0)
})
