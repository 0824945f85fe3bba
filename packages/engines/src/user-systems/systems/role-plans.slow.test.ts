import { earliestMicros } from '@quorate/core/user-systems/harness/test-fault'
import { parseTestFault, type TestPlan } from '@quorate/core/user-systems/index'
import { expect, test } from 'vitest'
import { optionWarnings } from '../option-warnings.ts'
import type { TestOptions } from '../test-options.ts'
import { earlierRuns, furtherPlansOf, plansOf } from '../test-plans.ts'
import { loadSystem } from './system-file.ts'
import { smallService } from './testing/small-service.ts'

const indexes = Array.from({ length: 30 }, (_, index) => index)

async function plansWith(members: string, options: TestOptions = {}) {
  const system = smallService({ members })
  const planOf = await plansOf({ system, ...options }, await loadSystem(system))
  return { planOf, plans: indexes.map((index) => planOf(index, true)) }
}

const faultsLike = (plans: readonly TestPlan[], pattern: RegExp) =>
  plans.flatMap(({ faults }) => faults.filter((spec) => pattern.test(spec)))

const withRedis = (members = '') =>
  `roles: { redis: { service: 'redis', ${members} }, server: { start, count: 2 } }`

test.for([
  ['kill:server@1s+1s', 'crash:1,2@1s+1s'],
  ['shutdown:server-2@1s', 'shutdown:2@1s'],
  ['pause:leader-0,client@1s+1s', 'pause:0,3@1s+1s'],
  ['partition:server|client@1s+1s', 'partition:1,2|3@1s+1s'],
  ['cut:server-1>leader-0@1s+1s', 'cut:1>0@1s+1s'],
  ['clock:server:+2s@1s', 'clock:1,2:+2s@1s'],
  ['kill:random-leader@1s+1s', 'crash:0@1s+1s'],
  ['kill:leader@1s+1s', 'crash:leader@1s+1s'],
])('the fault %s is planned as %s', async ([fault = '', planned]) => {
  const roles = 'roles: { leader: { start }, server: { start, count: 2 } }'
  expect((await plansWith(roles, { fault: [fault] })).plans[0]?.faults).toEqual([planned])
})

test.for([
  ['sigterm:server@1s', 'the kinds are kill, power-loss, shutdown,'],
  ['shutdown:redsi@1s', 'redis, server, client) (Did you mean redis?)'],
  ['shutdown:servers@1s', '(Did you mean server?)'],
])('the fault %s is refused with the names that a system has', async ([fault = '', message]) => {
  await expect(plansWith(withRedis(), { fault: [fault] })).rejects.toThrow(message)
})

test("a list of faults with shutdown gets a warning for a role with crashes: 'stop'", async () => {
  const { planOf } = await plansWith(
    "roles: { server: { start }, cache: { start, crashes: 'stop', maxFaulty: 1 } }",
  )
  expect(optionWarnings({}, planOf(0, true))).toEqual([])
  expect(optionWarnings({}, planOf(0, true), ['shutdown'])).toEqual([
    "no shutdown strikes the role cache, since it has crashes: 'stop'",
  ])
})

test.for(['', 'lock: { leaseMs: 5_000 }'])(
  'with %j, the shutdowns and snapshots of a default search leave the rest of each seed as it was',
  async (members) => {
    const { planOf, plans } = await plansWith(`${withRedis()}, ${members}`)
    for (const [index, { faults, requests, settings }] of plans.entries()) {
      const earlier = planOf(index, true, '0.8')
      expect(faults.filter((spec) => !/^(shutdown|snapshot)/.test(spec))).toEqual(earlier.faults)
      const isEarly = ({ atMicros }: { atMicros: number }) => atMicros <= earlier.endMicros
      expect(requests.filter(isEarly)).toEqual(earlier.requests.filter(isEarly))
      for (const spec of faults.filter((one) => one.startsWith('shutdown')))
        expect(earliestMicros(parseTestFault(spec, settings.nodeIds))).toBeGreaterThan(
          earlier.endMicros,
        )
    }
    expect(faultsLike(plans, /^shutdown:(1,2|2,1)@/)).not.toEqual([])
    expect(faultsLike(plans, /^snapshot:0@/)).not.toEqual([])
  },
)

test('a short test also runs its seeds without their shutdowns', async () => {
  const { planOf } = await plansWith('')
  const without = earlierRuns(planOf, 7).filter(({ version }) => version === '0.8')
  expect(without.map(({ index }) => index + 1)).toEqual([3, 6])
})

test('a file that lists its faults keeps its list', async () => {
  expect(faultsLike((await plansWith("faults: ['kill']")).plans, /^(?!crash)/)).toEqual([])
  const { plans } = await plansWith("faults: ['shutdown']")
  expect(faultsLike(plans, /^(?!shutdown)/)).toEqual([])
  expect(plans.filter(({ faults }) => faults.length === 0)).toEqual([])
})

test('shutdowns spare the hosts of clients, and a search with a pass mark', async () => {
  expect(faultsLike((await plansWith('')).plans, /^shutdown:(?!0@)/)).toEqual([])
  expect(faultsLike((await plansWith('', { availability: 0.5 })).plans, /^shutdown/)).toEqual([])
})

const ofFirstHost = /^(crash|power-loss|shutdown|snapshot|disk-loss):(\d+,)*0[,@]/

test.for([
  '',
  'election: { leaseMs: 5_000 }',
  "faults: ['kill', 'disk-loss', 'shutdown', 'pause']",
])(
  "with %j, a search pauses a role with crashes: 'never', and crashes only the others",
  async (members) => {
    const { plans } = await plansWith(`${withRedis("crashes: 'never'")}, ${members}`)
    expect(faultsLike(plans, ofFirstHost)).toEqual([])
    expect(faultsLike(plans, /^pause:(0|leader)@/)).not.toEqual([])
    expect(faultsLike(plans, /^(crash|power-loss):[12]/)).not.toEqual([])
  },
)

test("a search stops at most maxFaulty hosts of a role with crashes: 'stop', and restarts none", async () => {
  const roles = "roles: { server: { start, count: 5, crashes: 'stop', maxFaulty: 2 } }, clients: 5"
  const { plans } = await plansWith(roles)
  const counts = plans.map((plan) => faultsLike([plan], /^(crash|power-loss):\d@/).length)
  expect(new Set(counts)).toEqual(new Set([0, 2]))
  expect(faultsLike(plans, /^shutdown|^(crash|power-loss).*\+/)).toEqual([])
})

test.for<[TestOptions, number[]]>([
  [{ fault: ['loss:1%@0s+1s'] }, [0, 2]],
  [{ fault: ['loss:1%@0s+1s'], budget: '1m' }, [0, 2]],
  [{ fault: ['kill:server-4@1s'], budget: '1m' }, [1, 2]],
])('with %j, the random kills leave %j hosts down', async ([options, stopped]) => {
  const roles = "roles: { server: { start, count: 5, crashes: 'stop', maxFaulty: 2 } }, clients: 5"
  const { plans } = await plansWith(roles, { ...options, faults: ['kill'] })
  const counts = plans.map((plan) => faultsLike([plan], /^crash:\d@/).length)
  expect(new Set(counts)).toEqual(new Set(stopped))
})

test('every search of a lock has the same run without faults, with the latency that is given', async () => {
  const system = smallService({ members: 'lock: { leaseMs: 1_000 }' })
  const loaded = await loadSystem(system)
  const further = async (options: TestOptions) => {
    const plan = (await plansOf({ system, ...options }, loaded))(0, true)
    return furtherPlansOf({ system, ...options }, loaded)(0, {
      plan,
      clients: { history: [] },
    } as never)
  }
  expect(await further({ seed: 4 })).toEqual(await further({ seed: 6 }))
  expect(await further({ latency: 50 })).toMatchObject([
    { faults: [], settings: { latencyMs: 50 } },
  ])
})
