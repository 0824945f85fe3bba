import { defineProtocol, machine, natural, union } from '@quorate/core'
import { expect, test } from 'vitest'
import { check } from './check.ts'

/** Node 0 pings node 1 once, and node 1 counts up to two pings. */
class Counter extends machine({
  state: { pings: natural },
  message: union({ ping: {} }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start(): void {
    if (this.host.self === 0) this.host.send(1, { kind: 'ping' })
  }

  receive(): void {
    this.pings = Math.min(2, this.pings + 1)
  }

  propose(): void {}
  apply(): void {}
  timeout(): void {}
}

function checkWithAtMost(maxPings: number) {
  const { name } = defineProtocol({
    name: `at-most-${maxPings}-pings`,
    family: 'crash',
    shape: 'none',
    node: Counter,
    invariants: [
      {
        property: 'few pings',
        broken: (nodes) =>
          (nodes.get(1)?.pings ?? 0) > maxPings ? { nodes: [1], message: 'too many' } : undefined,
      },
    ],
  })
  return check(name, { steps: 0, world: { name: 'a set', nodes: 2, network: 'set' } })
}

test('a set network counts as having tried duplicated messages', async () => {
  const { verdict, leftOut, untriedFaults } = await checkWithAtMost(2)
  expect(verdict).toBe('held')
  expect([...leftOut, ...(untriedFaults ?? [])]).not.toContain('duplicated messages')
})

test('a second delivery on a set network is listed as a fault, and the first is not', async () => {
  expect((await checkWithAtMost(1)).explanation?.faults).toEqual([
    { step: 2, text: expect.stringContaining('receives ping from node 0 again') },
  ])
  expect((await checkWithAtMost(0)).explanation?.faults).toEqual([])
})
