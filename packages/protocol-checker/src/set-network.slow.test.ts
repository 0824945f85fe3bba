import { machine, natural, union } from '@quorate/protocol-api'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check } from './check.ts'

/** Node 0 pings node 1 as it starts, and node 1 counts up to two pings. */
class Counter extends machine({
  state: { pings: natural },
  message: union({ ping: {} }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: { sent: { what: 'number of pings', unit: '', initial: 1, minimum: 1, maximum: 2 } },
}) {
  start(): void {
    if (this.host.self !== 0) return
    for (let i = 0; i < this.parameters.sent; i += 1) this.host.send(1, { kind: 'ping' })
  }

  receive(): void {
    this.pings = Math.min(2, this.pings + 1)
  }

  propose(): void {}
  apply(): void {}
  timeout(): void {}
}

let protocols = 0

function checkWithAtMost(maxPings: number, more: Partial<CheckWorld> = {}) {
  const { name } = defineProtocol({
    name: `pings-${protocols++}`,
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
  return check(name, { steps: 0, world: { name: 'a set', nodes: 2, network: 'set', ...more } })
}

test('a set network counts as having tried duplicated messages', async () => {
  const { verdict, leftOut, untriedFaults } = await checkWithAtMost(2)
  expect(verdict).toBe('held')
  expect(leftOut).not.toContain('duplicated messages')
  expect(untriedFaults).not.toContain('duplicated messages')
})

test('a second delivery on a set network is listed as a fault, and the first is not', async () => {
  expect((await checkWithAtMost(1)).explanation?.faults).toEqual([
    { step: 2, text: expect.stringContaining('receives ping from node 0 again') },
  ])
  expect((await checkWithAtMost(0)).explanation?.faults).toEqual([])
})

test('a message that only the opening has delivered was never duplicated', async () => {
  const { leftOut } = await checkWithAtMost(1, { opening: [{ deliver: [0, 1] }] })
  expect(leftOut).toContain('duplicated messages')
})

test('a message that was sent twice before the first step arrives twice without a fault', async () => {
  const { verdict, explanation } = await checkWithAtMost(1, { parameters: { sent: 2 } })
  expect([verdict, explanation?.faults]).toEqual(['violated', []])
})
