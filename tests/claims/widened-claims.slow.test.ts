// Tests the judge itself: it must accept a true claim, and refute that claim once it says more than was checked.

import { assert, expect, test } from 'vitest'
import { claimsAbout } from './testing/judge.ts'
import { refute } from './testing/naive-checker.ts'
import { type Claim, NotModelled } from './testing/runs.ts'
import { invariant, type Table, type Trigger } from './testing/table.ts'

const commands = [
  { propose: 'a', node: 0 },
  { propose: 'b', node: 1 },
]

const behavior: Omit<Table, 'bug'> = {
  requests: 'proposals',
  channels: { lose: true, duplicate: true, reorder: false },
  crashes: 'recover',
  messagesSurviveSender: false,
  coordinator: 0,
  learners: [0, 1],
  timers: ['tick'],
  pings: true,
  hints: true,
  drawsOn: 'request',
  worlds: [
    { name: 'a crash', nodes: 3, commands, bounds: { crashes: 1, losses: 0 } },
    { name: 'timeouts', nodes: 2, commands, bounds: { timeouts: 2, losses: 0 } },
  ].map((world) => ({ ...world, draws: [0] })),
}

type Widen = (claim: Claim) => Partial<Claim>

const toAnyNode: Widen = ({ requests }) => ({
  requests: requests.map((request) => ({ ...request, nodes: [0, 1, 2] })),
})
const withBounds =
  (more: Partial<Claim['bounds']>): Widen =>
  ({ bounds }) => ({ bounds: { ...bounds, ...more } })
const without =
  (condition: string): Widen =>
  ({ conditions }) => ({
    conditions: Object.fromEntries(Object.entries(conditions).filter(([key]) => key !== condition)),
  })
const withTimeouts: Widen = (claim) => ({
  ...withBounds({ timeouts: 2 })(claim),
  ...without('idleTimers')(claim),
})

async function checked(bug: Table['bug'], world: string) {
  const table = { ...behavior, bug }
  const { claims, examined } = await claimsAbout(table)
  const claim = claims.find((one) => one.world === world)
  assert(claim, `check made no claim about the world "${world}"`)
  return (widen: Widen) => refute(table, { ...claim, ...widen(claim) }, examined)
}

test.each<[string, string, Table['bug']['breaks'], Trigger[], Widen]>([
  ['requests at any node', 'a crash', 'agreement', [{ fact: 'request', node: 2 }], toAnyNode],
  ['two requests at one node', 'a crash', 'integrity', [{ fact: 'a after b' }], toAnyNode],
  [
    'the timeouts of another world',
    'a crash',
    invariant,
    [{ fact: 'tick' }, 'crash'],
    withTimeouts,
  ],
  ['a larger cluster', 'timeouts', 'validity', [{ fact: 'large cluster' }], () => ({ nodes: 4 })],
  ['a loss', 'timeouts', invariant, [{ fact: 'missed ping' }], withBounds({ losses: 1 })],
  ['a duplicate', 'timeouts', invariant, [{ fact: 'duplicate' }], withBounds({ duplications: 1 })],
  ['any draw', 'timeouts', invariant, [{ fact: 'high draw' }], without('draws')],
  ['a crash before a sync', 'a crash', invariant, ['lost write'], without('instantDisk')],
])('the judge refutes a claim that is widened to %s', async (_, world, breaks, triggers, widen) => {
  const refuteWith = await checked({ breaks, triggers }, world)
  expect(refuteWith(() => ({}))).toBeUndefined()
  expect(refuteWith(widen)).toMatchObject({ kind: 'violation', property: breaks })
})

test('the judge refutes a widened claim that the planted bug does not violate', async () => {
  const refuteWith = await checked({ breaks: invariant, triggers: [{ fact: 'tock' }] }, 'a crash')
  expect(refuteWith(toAnyNode)).toMatchObject({ kind: 'unexamined' })
})

test('the judge does not accept a claim with a condition that it does not model', async () => {
  const refuteWith = await checked({ breaks: invariant, triggers: [{ fact: 'tock' }] }, 'timeouts')
  expect(() => refuteWith(() => ({ conditions: { timing: 'lockstep' } }))).toThrow(NotModelled)
})
