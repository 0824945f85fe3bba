import { expect, test } from 'vitest'
import type { TestOptions } from './test-options.ts'
import { plansOf } from './test-plans.ts'

async function planWith(options: TestOptions, index = 0) {
  return (await plansOf({ bin: 'node.js', ...options }))(index, true)
}

const maelstrom: TestOptions = {
  nodeCount: 3,
  concurrency: '2n',
  timeLimit: 60,
  nemesis: ['kill', 'partition'],
  nemesisInterval: 0.5,
}
const common: TestOptions = {
  nodes: 3,
  clients: '2n',
  for: '1m',
  faults: ['crash', 'partition'],
  faultInterval: '500ms',
}

test.for([{}, { budget: '1m' }])(
  'options and their aliases give the same plan, with %j',
  async (more) => {
    const plan = await planWith({ ...maelstrom, ...more })
    expect(plan.settings).toMatchObject({ concurrency: 6, timeLimitSeconds: 60 })
    expect(await planWith({ ...common, ...more })).toEqual(plan)
    expect(await planWith({ ...common, ...maelstrom, ...more })).toEqual(plan)
  },
)

test.for<[TestOptions, string]>([
  [{ nodes: 3, nodeCount: 5 }, 'nodeCount is another name for nodes'],
  [{ timeLimit: 1, for: '1m' }, 'timeLimit is another name for for'],
  [{ faults: ['kill'], nemesis: ['pause'] }, 'nemesis is another name for faults'],
  [{ seeds: '1-5', testCount: 5 }, 'give either --seeds or --runs'],
  [{ seeds: '5-1' }, "--seeds is '5-1'"],
  [{ for: '5' }, "--for: '5' is not a time"],
  [{ faults: ['bit-rot'] }, 'drawn only for a cluster of real processes'],
  [{ plan: 'shrunk.json', shard: '1/2' }, 'give --plan or --shard, not both'],
])('%j is refused', async ([options, message]) => {
  await expect(planWith(options)).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(message),
  })
})

test.for<[TestOptions, number]>([
  [{ fault: ['kill:1@15s+60s'] }, 80],
  [{ fault: ['kill:1@15s+60s'], budget: '1m', seed: 3 }, 80],
  [{ fault: ['partition:1|2@1s', 'heal@90s'] }, 95],
  [{ fault: ['pause:1@50s,send,20s+1h'] }, 3_675],
  [{ fault: ['loss:5%@0s+60s'] }, 60],
  [{ fault: ['kill:1@15s+60s'], for: '20s' }, 20],
])('with %j, the requests end at %d s', async ([options, seconds]) => {
  const { endMicros, requests } = await planWith(options)
  expect(endMicros).toBe(1e6 * seconds)
  expect(requests.at(-1)?.atMicros).toBeGreaterThan(endMicros - 1e6)
  expect(requests.length).toBeLessThan(2_000)
})

test('a fault that no run could hold is refused', async () => {
  await expect(planWith({ fault: ['pause:1@1s+1000h'] })).rejects.toThrow('shorten them')
})

test('all faults are those that a search draws', async () => {
  expect(await planWith({ faults: ['all'], budget: '1m' })).toEqual(
    await planWith({ budget: '1m' }),
  )
  const { faults, settings } = await planWith({ faults: ['all'] })
  expect(faults).not.toEqual([])
  expect(settings.randomFaults).toContain('power-loss')
  expect(settings.randomFaults).not.toContain('disk-loss')
})

test('a seed has the same plan in a shard as in the whole search', async () => {
  const plan = await planWith({ budget: '1m', seeds: '101-200', shard: '2/8' }, 3)
  expect(plan).toEqual(await planWith({ budget: '1m', seed: plan.seed }))
})
