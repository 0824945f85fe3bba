import { expect, test } from 'vitest'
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

let calls = 0
test.each<[string, Parameters<typeof queueWith>[0], string]>([
  ['Math.random', (state) => void state.jobs.push(Math.random()), 'different states'],
  ['Date.now', (state) => void state.jobs.push(Date.now()), 'different states'],
  ['new Date', (state) => void state.jobs.push(new Date()), 'different states'],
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
  expect(() => testMachine(machine, { commands })).toThrow("inconclusive: 'add' never ran")
  expect(() => testMachine(machine, { commands: { take: commands.take } as never })).toThrow(
    'commands.add must be a function',
  )
})
