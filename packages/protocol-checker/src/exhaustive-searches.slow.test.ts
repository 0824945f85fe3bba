import { machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check } from './check.ts'

/** Node 0 sends so many messages that their subsets exceed the budget of the derived worlds. Nobody needs them. */
class Chatter extends machine({
  state: {},
  message: union({ item: { value: natural } }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (this.host.self !== 0) return
    for (let value = 0; value < 30; value += 1) this.host.send(1, { kind: 'item', value })
  }
  receive() {}
  timeout() {}
  propose() {}
  apply() {}
}

test('a world that only the lost messages of a crash make too large is still proved without them', async () => {
  const protocol = defineProtocol({
    name: 'chatter',
    family: 'crash',
    shape: 'none',
    node: Chatter,
    channels: 'reliable',
    goals: [{ property: 'a node is up', eventually: ({ nodes }) => nodes.size > 0 }],
  })
  const { verdict, worlds, leftOut } = await check(protocol, { steps: 0 })
  expect(verdict).toBe('held')
  expect(worlds.map(({ name, complete }) => [name, complete])).toEqual([
    ['no requests', true],
    ['no requests, a crash', false],
    ['no requests, a crash, messages survive their sender', true],
  ])
  expect(leftOut).toContain("a crash that loses the sender's messages in flight")
})
