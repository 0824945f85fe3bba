import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { currentCommand } from '../machine/current-command.ts'
import { testMachine } from './test-machine.ts'

interface Queue {
  jobs: unknown[]
}
const queueWith = (add: (state: Queue, job: number) => unknown) => ({
  state: { jobs: [] } as Queue,
  commands: { add, take: (state: Queue) => void state.jobs.shift() },
})
const commands = {
  add: (random: { below(n: number): number }) => [random.below(10)] as const,
  take: () => [] as const,
}
const stepsOf = (run: () => unknown) => {
  try {
    run()
  } catch (error) {
    return (error as Error).message.split('after these steps')
  }
  return expect.unreachable()
}

test('a correct machine passes, and each command has run', () => {
  const counts = testMachine(
    queueWith((state, job) => state.jobs.push(Buffer.from([job]))),
    { commands },
  )
  expect(counts.add.returned).toBeGreaterThan(1_000)
})

test('the time, random numbers, UTC and a named locale pass, and the process is as it was', () => {
  const host = () => [process.env.TZ, new Date(0).getHours(), Date, Intl.Collator, ''.localeCompare]
  const before = host()
  const machine = queueWith((state) => {
    const { timeMs, random } = currentCommand()
    state.jobs.push(new Date(timeMs).getUTCHours(), random.next().toLocaleString('de-DE'))
  })
  expect(testMachine(machine, { commands, runs: 10 }).add.threw).toBe(0)
  expect(host()).toEqual(before)
})

test('a failure that depends on the time shows the times', () => {
  const machine = queueWith((state) => state.jobs.push(currentCommand().timeMs))
  const invariant = ({ jobs }: Queue) =>
    Number(jobs.at(-1) ?? 0) - Number(jobs[0] ?? 0) < 86_400_000
  expect(stepsOf(() => testMachine(machine, { commands, invariant }))[1]).toMatch(
    /:(\n {2}add\(\d\) at 2030-\S+Z){2}$/,
  )
})

describe('a command whose arguments change', () => {
  const previous = {
    state: { units: 0 },
    commands: { pay: (state: { units: number }, units: number) => (state.units += units) },
  }
  const testWith = (pay: unknown, inexact: 'pay'[] = []) =>
    testMachine(
      {
        version: 2,
        previous,
        migrate: ({ units }: { units: number }) => ({ cents: 100 * units, payments: 0 }),
        state: { cents: 0, payments: 0 },
        commands: {
          pay(state, cents: number) {
            state.payments += 1
            state.cents += cents
            return state.cents
          },
        },
        untilSwitch: pay === undefined ? {} : { pay: pay as string },
      },
      { commands: { pay: (random) => [25 * (1 + random.below(10))] }, runs: 10, inexact },
    )
  const toUnits = (cents: number) => [cents / 100]

  test.each([
    [
      undefined,
      /state.cents becomes (\d+)00 instead of \1\. Unless migrate is wrong, say in untilSwitch.pay/,
    ],
    [
      { arguments: (cents: number) => [cents * 100] },
      /state.cents becomes .* Either migrate or untilSwitch.pay/,
    ],
    [{ arguments: toUnits }, /the caller gets [\d.]+ instead of \d+/],
    [{ arguments: (cents: number) => cents / 100 }, /must return an array/],
  ])('is found with the rule %o', (rule, message) => {
    expect(stepsOf(() => testWith(rule))[0]).toMatch(message)
  })

  test('is found without a rule if the old command only refuses the new arguments', () => {
    const refusing = (state: Queue, job: number) => {
      if (job > 5) throw new Error('too large')
      state.jobs.push(job)
    }
    const previous = queueWith(refusing)
    const add = (state: Queue, job: number) => void state.jobs.push(job)
    const machine = {
      ...previous,
      version: 2,
      previous,
      migrate: (old: Queue) => old,
      commands: { ...previous.commands, add },
    }
    expect(() => testMachine(machine, { commands })).toThrow('the caller gets an error instead')
  })

  test('passes if it is converted, if callers wait, or if the difference is intended', () => {
    const converted = { arguments: toUnits, result: (units: number) => 100 * units }
    const results = [
      testWith(converted),
      testWith('wait'),
      testWith({ arguments: toUnits }, ['pay']),
    ]
    for (const { pay } of results) expect(pay.returned).toBeGreaterThan(100)
  })
})

const today = () => new Date().toISOString().slice(0, 10)
let calls = 0
test.each<[string, Parameters<typeof queueWith>[0], string]>([
  ['Math.random', (state) => void state.jobs.push(Math.random()), 'use currentCommand().random'],
  ['Date.now', (state) => void state.jobs.push(Date.now()), 'use currentCommand().timeMs'],
  ['new Date', (state) => void state.jobs.push(new Date()), 'different states'],
  ['a clock in another function', (state) => void state.jobs.push(today()), "the host's clock"],
  ['getHours', (state) => void state.jobs.push(new Date(0).getHours()), "the host's time zone"],
  ['a local date', () => new Date(2030, 0, 1), "the host's time zone"],
  ['toLocaleString', () => (1234.5).toLocaleString(), "the host's locale"],
  ['localeCompare', () => ['a', 'A'].sort((a, b) => a.localeCompare(b)), "the host's locale"],
  ['Intl', () => new Intl.NumberFormat().format(1234.5), "the host's locale"],
  ['a variable outside the state', () => ++calls, 'different results'],
  [
    'a misspelt field',
    (state) => (state as never as { job: number[] }).job.push(1),
    'a command has a bug: TypeError',
  ],
  ['a class', (state) => state.jobs.push(new Error()), 'state.jobs[0] is not plain data'],
  ['a result that is a function', () => () => 1, 'add.result is not plain data'],
])('%s is found, in one step', (_, add, message) => {
  const [failure, steps] = stepsOf(() => testMachine(queueWith(add), { commands }))
  expect(failure).toContain(message)
  expect(steps).toMatch(/^ \(seed 1, run \d+\):\n {2}add\(\d\)$/)
})

test('a cache outside the state needs a restart from a snapshot to show', () => {
  const seen = new WeakSet<object>()
  const machine = queueWith((state) => {
    state.jobs.push(seen.has(state))
    seen.add(state)
  })
  expect(stepsOf(() => testMachine(machine, { commands }))[1]).toMatch(
    /add.*\n.*takes a snapshot\n.*restarts.*\n.*add\(\d\)$/,
  )
})

test('a broken invariant is shrunk', () => {
  const machine = queueWith((state, job) => state.jobs.push(job))
  const invariant = ({ jobs }: Queue) => jobs.length < 3
  expect(
    stepsOf(() => testMachine(machine, { commands, invariant }))[1]?.match(/\n/g),
  ).toHaveLength(3)
})

test('a migration that loses something breaks the invariant', () => {
  const machine = {
    version: 2,
    previous: queueWith((state, job) => state.jobs.push(job)),
    migrate: ({ jobs }: Queue) => ({ jobs, count: 0 }),
    state: { jobs: [] as unknown[], count: 0 },
    commands: {
      add: (state: Queue & { count: number }, job: number) => (state.count = state.jobs.push(job)),
    },
  }
  const run = () =>
    testMachine(machine, {
      commands: { add: commands.add },
      invariant: ({ jobs, count }) => jobs.length === count,
    })
  expect(stepsOf(run)[1]).toContain('from version 1')
})

test('a migration that misspells a field fails, and so does an async invariant', () => {
  const previous = queueWith((state, job) => state.jobs.push(job))
  const machine = {
    ...previous,
    version: 2,
    previous,
    migrate: ({ jobs }: Queue) => ({ job: jobs }) as never,
  }
  expect(() => testMachine(machine, { commands })).toThrow("the migrated state lacks 'jobs'")
  expect(() =>
    testMachine(previous, { commands, invariant: () => Promise.resolve(false) }),
  ).toThrow('must not be async')
})

test('a test that exercises nothing does not pass', () => {
  const machine = queueWith(() => {
    throw new Error('no')
  })
  expect(() => testMachine(machine, { commands, runs: 3 })).toThrow("inconclusive: 'add' never ran")
  expect(() => testMachine(machine, { commands: { take: commands.take } as never })).toThrow(
    'commands.add must be a function',
  )
})

test('a machine with only queries passes with a warning', () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => emitWarning.mockRestore())
  const clock = { state: {}, commands: { now: () => currentCommand().timeMs } }
  testMachine(clock, { commands: { now: () => [] }, runs: 3 })
  expect(emitWarning.mock.lastCall?.[0]).toContain('no call has changed the state')
})

test('a machine whose only change is a returned copy of the state does not pass', () => {
  const reducer = queueWith((state, job) => ({ ...state, jobs: [...state.jobs, job] }))
  expect(() => testMachine(reducer, { commands, runs: 3 })).toThrow(
    /inconclusive.*\nthe command 'add' has returned a changed copy of the state/,
  )
})

test('a reducer beside a working command, and NaN in the state, cause warnings', () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => emitWarning.mockRestore())
  const machine = {
    state: { jobs: [] } as Queue,
    commands: {
      add: (state: Queue, job: number) => ({ ...state, jobs: [...state.jobs, job] }),
      take(state: Queue & { taken?: number }) {
        state.taken = (state.taken as number) + 1
      },
    },
  }
  testMachine(machine, { commands, runs: 3 })
  expect(emitWarning.mock.calls.map(([message]) => message)).toEqual([
    expect.stringContaining("'add' has returned a changed copy"),
    expect.stringContaining('state.taken is NaN'),
  ])
})

test('a migration that reads a misspelt field fails, although no command has changed', () => {
  const previous = queueWith((state, job) => state.jobs.push(job))
  const migrate = (old: Queue) => ({ ...old, count: 1 + Reflect.get(old, 'size') })
  const machine = { ...previous, version: 2, previous, migrate }
  expect(() => testMachine(machine, { commands })).toThrow("migrate reads the property 'size'")
})

test('a migration is tried although every call waits for the switch', () => {
  const previous = queueWith((state, job) => state.jobs.push(job))
  const migrate = (old: Queue) => ({ jobs: [...new Set<unknown>(Reflect.get(old, 'job'))] })
  const untilSwitch = { add: 'wait', take: 'wait' }
  const machine = { ...previous, version: 2, previous, migrate, untilSwitch }
  expect(() => testMachine(machine, { commands })).toThrow("migrate reads the property 'job'")
})

test.each<[string, () => unknown, string]>([
  ['an instance of a class', () => new (class Job {})(), 'add.arguments[0] is not plain data'],
  ['a function', () => () => 1, 'add.arguments[0] is not plain data'],
  ['too large', () => Buffer.alloc(3 << 20), 'request is too large'],
])('an argument that is %s fails, as in a cluster', (_, draw, message) => {
  const options = { commands: { ...commands, add: () => [draw() as number] as const }, runs: 1 }
  expect(() =>
    testMachine(
      queueWith(() => {}),
      options,
    ),
  ).toThrow(message)
})

test('a conversion of a result that throws fails, even for an inexact command', () => {
  const previous = queueWith(() => {})
  const untilSwitch = { add: { result: ({ id }: { id: number }) => id } }
  const machine = { ...previous, version: 2, previous, migrate: (old: Queue) => old, untilSwitch }
  expect(() => testMachine(machine, { commands, inexact: ['add'] })).toThrow(
    'untilSwitch.add.result has thrown',
  )
})

test('a mistake in the options is named', () => {
  const machine = queueWith(() => {})
  const misspelt = { ad: commands.add, take: commands.take } as never
  expect(() => testMachine(machine, { commands: misspelt })).toThrow("'ad', which is not a command")
  expect(() => testMachine(machine, undefined as never)).toThrow('needs options')
})

test('a function that fails to draw arguments is named, with the seed', () => {
  const add = () => {
    throw new RangeError('nothing to pick')
  }
  const options = { commands: { ...commands, add }, seed: 7 }
  const machine = queueWith(() => {})
  expect(() => testMachine(machine, options)).toThrow(
    'commands.add could not draw its arguments (seed 7, run 1): RangeError: nothing to pick',
  )
})

test('some runs fill a window of time, and so find a rate limiter that allows one call too many', () => {
  const limit = 20
  const limiter = {
    state: { minute: 0, count: 0 },
    commands: {
      take(state: { minute: number; count: number }) {
        const minute = Math.floor(currentCommand().timeMs / 60_000)
        if (minute !== state.minute) Object.assign(state, { minute, count: 0 })
        if (state.count <= limit) state.count += 1
      },
    },
  }
  expect(() =>
    testMachine(limiter, {
      commands: { take: () => [] },
      invariant: ({ count }) => count <= limit,
    }),
  ).toThrow('invariant')
})
