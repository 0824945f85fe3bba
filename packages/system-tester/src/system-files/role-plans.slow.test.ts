import { expect, test } from 'vitest'
import { faultNodes } from '../harness/test-fault.ts'
import { parseTestFault, type SystemTestPlan } from '../index.ts'
import { optionWarnings } from '../job/option-warnings.ts'
import type { TestOptions } from '../job/test-options.ts'
import { plansOf, seedCountOf } from '../job/test-plans.ts'
import { loadSystem } from './system-file.ts'
import { smallService } from './testing/small-service.ts'

const indexes = Array.from({ length: 30 }, (_, index) => index)

async function plansWith(members: string, options: TestOptions = {}) {
  const system = smallService({ members })
  const planOf = await plansOf({ system, ...options }, await loadSystem(system))
  return { planOf, plans: indexes.map((index) => planOf(index, true)) }
}

const faultsLike = (plans: readonly SystemTestPlan[], pattern: RegExp) =>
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

/** Each fault of these plans, with the hosts that it names. Those of a partition are the hosts on its first side. */
function faultsIn(plans: readonly SystemTestPlan[]) {
  return plans.flatMap(({ faults, settings }) =>
    faults.map((spec) => {
      const fault = parseTestFault(spec, settings.nodeIds)
      const { action, forMicros = 0 } = fault
      const nodes = action.kind === 'partition' ? (action.groups[0] ?? []) : faultNodes(fault)
      return { kind: action.kind, nodes, seconds: forMicros / 1e6 }
    }),
  )
}

function expectEachFault(plans: readonly SystemTestPlan[], roles: readonly (readonly number[])[]) {
  for (const role of roles) {
    const own = faultsIn(plans).filter(({ nodes }) => nodes.some((node) => role.includes(node)))
    const kinds = own.map(({ kind, seconds }) => (seconds >= 150 ? `long ${kind}` : kind))
    expect(kinds, `hosts ${role}`).toEqual(
      expect.arrayContaining(['crash', 'long crash', 'long partition', 'pause', 'shutdown']),
    )
  }
}

test('ten seeds give each of two roles each fault', async () => {
  expectEachFault((await plansWith(withRedis())).plans.slice(0, 10), [[0], [1, 2]])
})

test.for([0, 1, 17, 1_000_001])(
  'a search of a lock from seed %d gives each role each fault',
  async (seed) => {
    const { plans } = await plansWith(`${withRedis()}, lock: { leaseMs: 5_000 }`, { seed })
    expectEachFault(plans, [[0], [1, 2]])
    expect(plans.filter(({ faults }) => faults.length === 0)).toHaveLength(1)
  },
)

test('a system with many roles gets as many seeds as they need', async () => {
  const roles = Array.from({ length: 12 }, (_, index) => [index])
  const system = smallService({ members: `roles: { ${roles.map((one) => `r${one}: { start }`)} }` })
  const loaded = await loadSystem(system)
  const planOf = await plansOf({ system }, loaded)
  const length = seedCountOf({ system }, loaded)
  expect(length).toBe(37)
  expectEachFault(
    Array.from({ length }, (_, index) => planOf(index, true)),
    roles,
  )
})

test('a long outage is the only fault of its run', async () => {
  const { plans } = await plansWith(withRedis("config: { appendonly: 'yes' }"))
  const long = plans.filter((plan) => faultsIn([plan]).some(({ seconds }) => seconds >= 150))
  expect(long.map(({ faults }) => faults.length)).toEqual([1, 1, 1, 1, 1, 1])
})

test.for([800, 8_000, 600_000])(
  'maxOutageMs: %d is the longest outage of its role, and leaves the other role as it is',
  async (ms) => {
    const { plans } = await plansWith(withRedis(`maxOutageMs: ${ms}`))
    const maxSecondsOf = (kind: string, node: number) =>
      Math.max(
        ...faultsIn(plans).flatMap((one) =>
          one.kind === kind && one.nodes.includes(node) ? one.seconds : [],
        ),
      )
    expect([maxSecondsOf('crash', 0), maxSecondsOf('partition', 0)]).toEqual([
      ms / 1_000,
      ms / 1_000,
    ])
    expect(maxSecondsOf('pause', 0)).toBeLessThanOrEqual(ms / 1_000)
    expect(maxSecondsOf('crash', 1)).toBe(150)
    expect(Math.max(maxSecondsOf('partition', 1), maxSecondsOf('partition', 2))).toBe(150)
  },
)

test('maxOutageMs of the role that calls Redis does not spare it the long cut of Redis', async () => {
  const roles = "roles: { server: { start, maxOutageMs: 5_000 }, redis: { service: 'redis' } }"
  const { plans } = await plansWith(roles)
  expect(faultsLike(plans, /^partition:1\|0,2@.*\+2.5min/)).not.toEqual([])
})

test.for([
  'pause:server@first-start+1s',
  'kill:server@first-start',
  'kill:server@1s,first-start+1s',
  'kill:server@first-start,first-start+1s',
])('the fault %s is refused, since the test could never begin', async (fault) => {
  await expect(plansWith(withRedis(), { fault: [fault] })).rejects.toThrow('must be the first')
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
