import { machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { upgradeCounterexample } from '../counterexample/upgrade-counterexample.ts'
import { searchSetupOf } from '../setup/search-setup.ts'
import { worldOptions } from '../setup/world-options.ts'

class Picker extends machine({
  state: { item: natural },
  message: union({}),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    this.item = Math.floor(3 * this.host.random())
  }
  receive() {}
  timeout() {}
  propose() {}
  apply() {}
}

const protocol = defineProtocol({ name: 'picker', family: 'crash', shape: 'none', node: Picker })
const [node] = searchSetupOf(worldOptions(protocol, { name: 'any', nodes: 3 })).nodes
const itemAfter = (choice: number) => node?.node(node.start(choice).next)?.item

test('a start can choose every item of a list', () => {
  expect([0, 1, 2].map(itemAfter)).toEqual([0, 2, 1])
})

test('the 32-bit choices in earlier counterexamples still select the first or the last item', () => {
  const world = {
    name: 'any',
    nodes: 3,
    startChoices: [3_000_000_000, 3_000_000_001, 3_000_000_002],
  }
  const upgraded = upgradeCounterexample({ protocol: 'picker', world, property: 'assertion' })
  expect(upgraded.world.startChoices.map(itemAfter)).toEqual([0, 2, 0])
})
