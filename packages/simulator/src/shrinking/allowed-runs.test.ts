import { machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { shrink } from './shrinking.ts'

/** Without `fixed`, it fails at its first timeout. With `fixed`, another bug makes it fail at its third. */
class TwoBugs extends machine({
  state: { ticks: natural },
  message: union({}),
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {
    fixed: { what: 'fixes the first bug', unit: 'flag', initial: 0, minimum: 0, maximum: 1 },
  },
}) {
  start() {
    this.host.setTimer('tick', 1_000)
  }
  timeout() {
    this.ticks += this.parameters.fixed ? 1 : 3
    this.start()
  }
  receive() {}
  propose() {}
  apply() {}
}

const { name: protocol } = defineProtocol({
  name: 'two-bugs',
  family: 'crash',
  shape: 'none',
  node: TwoBugs,
  invariants: [
    {
      property: 'few ticks',
      broken: (nodes) =>
        [...nodes.values()].some(({ ticks }) => ticks >= 3)
          ? { nodes: [], message: 'three ticks' }
          : undefined,
    },
  ],
})

const scenario = { protocol, nodes: 5, parameters: { fixed: 1 }, for: '1s' }
const budget = { maxEvents: 20_000 }

test('a given parameter stays, and the cluster shrinks only to its smallest allowed size', () => {
  expect(shrink(scenario, budget)?.scenario).toMatchObject({ nodes: 3, parameters: { fixed: 1 } })
})

test('only the settings in keep stay', () => {
  const shrunk = shrink(scenario, { ...budget, keep: { nodes: 5 } })?.scenario
  expect(shrunk?.nodes).toBe(5)
  expect(shrunk?.parameters).toBeUndefined()
})
