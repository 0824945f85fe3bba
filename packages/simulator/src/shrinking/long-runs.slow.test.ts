import {
  bool,
  bytes,
  durable,
  machine,
  type NodeId,
  natural,
  type RequestId,
  union,
} from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { registerProtocol } from '@quorate/protocols/define-protocol/registry'
import { expect, test } from 'vitest'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { type Shrunk, shrink } from './shrinking.ts'

/** Node 0 serves all requests, but none after a restart. It pings all nodes for each request. */
class Server extends machine({
  state: { starts: durable(natural), isServing: bool, inARow: natural },
  message: union({ ping: {} }),
  record: union({ started: {} }),
  command: union({ write: { body: bytes }, read: { body: bytes } }),
  timers: [],
  parameters: {},
}) {
  start() {
    this.isServing = this.starts === 0
    this.record({ kind: 'started' })
  }
  apply() {
    this.starts++
  }
  timeout() {}
  propose({ kind, body }: { kind: string; body: Uint8Array }, request: RequestId) {
    const { host } = this
    if (host.self !== 0) return host.reply(request, { kind: 'refused', reason: 'no', leader: 0 })
    if (!this.isServing) return
    for (const node of host.nodes) host.send(node, { kind: 'ping' })
    const result = kind === 'read' ? host.application.query(body) : host.application.apply(body)
    host.reply(request, { kind: 'done', result })
  }
  receive(_from: NodeId) {}
}

function shrunk(node: typeof Server, scenario: Partial<Scenario>, maxEvents: number): Shrunk {
  registerProtocol(
    defineProtocol({ name: 'server', family: 'crash', shape: 'none', node, minNodes: 1 }),
  )
  return shrink({ protocol: 'server', network: 'lan', ...scenario }, { maxEvents }) as Shrunk
}

test('a stall is shrunk without running its busy control run, or any other trial, to the end', () => {
  const faults = ['crash:1@10ms+1ms', 'pause:2@20ms+1ms', 'crash:0@50ms+1ms']
  const result = shrunk(Server, { faults, for: '70s', properties: ['progress'] }, 300_000)
  expect(result).toMatchObject({ complete: true, to: { nodes: 1, faults: 1 } })
  expect(result.testedEvents).toBeLessThan(300_000)
})

test('a fault that comes late is moved to the start', () => {
  class Forgetful extends Server {
    override start() {
      this.isServing = true
    }
  }
  const faults = ['pause:1@1ms+1ms', 'crash:0@3s+1ms']
  const { from, to } = shrunk(Forgetful, { faults, for: '6s' }, 300_000)
  expect(from.events).toBeGreaterThan(20_000)
  expect(to.events).toBeLessThan(30)
})

test('the steps of a run are listed even if a message to itself waited behind others', () => {
  class Impatient extends Server {
    override start() {
      super.start()
      if (this.host.self > 0) for (let i = 0; i < 3; i++) this.host.send(0, { kind: 'ping' })
    }
    override receive(from: NodeId) {
      if (from !== 0 && this.inARow++ === 0) this.host.send(0, { kind: 'ping' })
      if (from === 0 && this.inARow > 2) throw new Error('overtaken')
    }
  }
  const scenario = { nodes: 2, clients: 0, faults: ['pause:0@0s+5ms'], for: '1s' }
  expect(shrunk(Impatient, scenario, 100_000).scenario.steps).toBeDefined()
})
