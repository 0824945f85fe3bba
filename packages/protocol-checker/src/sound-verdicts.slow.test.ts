import {
  bool,
  bytes,
  durable,
  type Infer,
  machine,
  natural,
  nodeSet,
  option,
  union,
} from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '@quorate/protocols/define-protocol'
import {
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { describe, expect, test } from 'vitest'
import { check } from './check.ts'

const quick = { threads: 1, steps: 60_000 }
const plain = { record: union({}), parameters: {} }
const Message = union({ value: { value: bytes } })

/** Node 0 sends one value, and the others deliver it. Without relays, a sender that crashes reaches only some. */
function broadcast(relays: boolean, more: Partial<ProtocolDeclaration> = {}) {
  class Broadcast extends machine({
    ...plain,
    state: { delivered: option(bytes), next: natural },
    message: Message,
    command: union({ propose: { value: bytes } }),
    timers: ['send'],
  }) {
    start() {}
    apply() {}
    propose({ value }: { value: Uint8Array }) {
      if (this.host.self === 0) this.receive(0, { kind: 'value', value })
    }
    receive(_from: number, { value }: Infer<typeof Message>) {
      if (this.delivered) return
      this.delivered = value
      this.host.output({ kind: 'decided', value })
      if (relays || this.host.self === 0) this.timeout()
    }
    /** It sends to one node at a time, so that a crash can come in between. */
    timeout() {
      this.host.send(this.next++, { kind: 'value', value: this.delivered as Uint8Array })
      if (this.next < this.host.nodes.length) this.host.setTimer('send', 1_000)
    }
  }
  const model = { family: 'crash', crashes: 'stop', channels: 'reliable' } as const
  return defineProtocol({
    name: 'broadcast',
    shape: 'decision',
    node: Broadcast,
    ...model,
    ...more,
  })
}

describe('termination', () => {
  test('demands that a decision reaches every correct node, even without the fixed leader', async () => {
    const report = await check(broadcast(false), { ...quick, search: 'deep', steps: 300_000 })
    expect(report.because).toMatch(
      /termination: node \d has decided, but .* not all of the others do/,
    )
  })

  test('demands no decision of a broadcast whose sender has crashed', async () => {
    const report = await check(broadcast(true), { ...quick, steps: 300_000 })
    expect(report.because ?? report.verdict).toBe('held')
  })
})

/** A node leads for one second, and notices a second later that this is over. */
function lease(expiresMicros: number) {
  class Lease extends machine({
    ...plain,
    state: { untilMicros: natural, hasTicked: bool },
    message: union({}),
    command: union({}),
    timers: ['tick'],
  }) {
    start() {
      this.untilMicros = this.host.now() + expiresMicros
      this.host.setTimer('tick', 2_000_000)
    }
    timeout() {
      this.hasTicked = true
    }
    receive() {}
    propose() {}
    apply() {}
  }
  const broken = (nodes: ReadonlyMap<number, Lease>) => {
    const late = [...nodes].find(([, node]) => node.host.now() > node.untilMicros)
    return late && { nodes: [late[0]], message: 'its lease is over' }
  }
  const invariants = [{ property: 'within the lease', broken }]
  return defineProtocol({ name: 'lease', family: 'crash', shape: 'none', node: Lease, invariants })
}

test('an invariant sees the clock of its node, and the default worlds have one', async () => {
  const [world] = (await check(lease(1_000_000), { steps: 0 })).worlds
  expect(world).toMatchObject({
    name: 'one timeout',
    world: { clock: 'global' },
    verdict: 'violated',
  })
  expect((await check(lease(60_000_000), { steps: 0 })).verdict).toBe('held')
})

test('a goal fails if the others do not pass on what a node knew that stays down', async () => {
  class Gossip extends machine({
    state: { heard: durable(nodeSet) },
    message: union({ hello: {} }),
    record: union({ heard: { from: natural } }),
    command: union({}),
    timers: ['greet'],
    parameters: {},
  }) {
    start() {
      this.receive(this.host.self)
      this.timeout()
    }
    timeout() {
      this.broadcast({ kind: 'hello' })
      this.host.setTimer('greet', 500_000)
    }
    receive(from: number) {
      if (!this.heard.has(from)) this.record({ kind: 'heard', from })
    }
    apply({ from }: { from: number }) {
      this.heard.add(from)
    }
    propose() {}
  }
  const gossip = defineProtocol({
    name: 'gossip',
    family: 'crash',
    shape: 'none',
    node: Gossip,
    goals: [
      {
        property: 'all have heard the same',
        eventually: ({ nodes }) =>
          new Set([...nodes.values()].map(({ heard }) => heard.size)).size === 1,
      },
    ],
  })
  expect((await check(gossip, { threads: 1, steps: 1_000_000 })).verdict).toBe('violated')
})

test('a protocol may have the name of a reference model', async () => {
  const report = await check(broadcast(true, { name: 'two-phase-commit' }), {
    ...quick,
    search: 'deep',
  })
  expect(report.deepSearch?.runs).toBeGreaterThan(0)
})

describe('what was not exercised', () => {
  const withoutFaults = {
    crashes: 'stop',
    resilience: { bound: 'f = 0', maximumFaulty: () => 0 },
  } as const
  const neverReturns = () =>
    ticketOffice({ ...ticketSessions, ...withoutFaults, nextCommand: () => undefined })

  test('makes a plain check inconclusive', async () => {
    const { verdict, because } = await check(neverReturns(), quick)
    expect([verdict, because]).toEqual([
      'inconclusive',
      "the command 'giveBack' was not exercised: no client sent it; add it to commands, or check that nextCommand returns it",
    ])
  })

  test('is only named by a check of one world', async () => {
    expect(await check(neverReturns(), { world: 2 })).toMatchObject({
      verdict: 'held',
      unexercised: ["the command 'giveBack'"],
    })
  })

  test('a protocol without properties gets no search, and does not hold', async () => {
    const report = await check(ticketOffice(), quick)
    expect(report).toMatchObject({ verdict: 'inconclusive', worlds: [], uniqueStates: 0 })
    expect(report.deepSearch).toBeUndefined()
  })

  test('a protocol whose properties only simulations check does not hold', async () => {
    const checkers = () => [
      { property: 'own', kind: 'safety', violation: undefined, replied() {} } as const,
    ]
    expect((await check(ticketOffice({ checkers }), quick)).because).toMatch(
      /only random runs have exercised/,
    )
  })
})
