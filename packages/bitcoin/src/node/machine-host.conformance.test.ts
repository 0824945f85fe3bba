/**
 * Runs the host conformance suite against `MachineHost`. It hosts a single node with id 0, so the test
 * joins several hosts, and supplies what lies outside the class: node ids, the network and the log.
 */

import type {
  AnyNode,
  AnyNodeClass,
  Micros,
  NodeId,
  Outcome,
  RequestId,
} from '@quorate/protocol-api'
import {
  type HostConfig,
  type HostListener,
  type HostUnderTest,
  hostConformance,
  type SystemUnderTest,
} from '@quorate/protocols/conformance/testing'
import type { NakamotoMessage, NakamotoRecord } from '@quorate/protocols/nakamoto'
import { afterEach, beforeEach, describe, it, vi } from 'vitest'
import { defaultPolicy } from '../policy/mempool-policy.ts'
import { MachineHost } from './machine-host.ts'
import { NodeClock } from './node-clock.ts'
import { regtestChain } from './regtest-machine.ts'
import { SeededRandom } from './seeded-random.ts'

/** A probe uses the application only to show that a restart resets it. `MachineHost` has none. */
const application = { snapshot: () => new Uint8Array(0), apply: () => new Uint8Array(0) }

class MachineHosts implements SystemUnderTest {
  readonly #ids: NodeId[]
  readonly #running = new Map<NodeId, { host: MachineHost; node: AnyNode }>()
  readonly #disks: NakamotoRecord[][]
  readonly #nodeClass: AnyNodeClass
  readonly #config: HostConfig
  readonly #audience: HostListener

  constructor(nodeClass: AnyNodeClass, config: HostConfig, audience: HostListener) {
    this.#nodeClass = nodeClass
    this.#config = config
    this.#audience = audience
    this.#ids = Array.from({ length: config.nodes }, (_, id) => id)
    this.#disks = this.#ids.map(() => [])
    for (const id of this.#ids) this.restart(id)
  }

  restart(id: NodeId): void {
    const host = new MachineHost({
      policy: defaultPolicy,
      chain: regtestChain(),
      clock: new NodeClock(),
      random: new SeededRandom(`${this.#config.seed} ${id}`),
      output: (output) => this.#audience.output(id, output),
      pooled: () => {},
    })
    // Slots are assigned in order from 1, so node `to` has slot `to + 1` at every host.
    for (const to of this.#ids) {
      host.join((message) => this.#deliver(to, (receiver) => receiver.receive(id + 1, message)))
    }
    const node = new this.#nodeClass(this.#adapter(id, host) as never, {} as never)
    host.adopt({
      receive: (slot, message) => node.receive(slot - 1, message),
      timeout: (timer) => node.timeout(timer),
      durable: (position) => node.durable?.(position),
    })
    this.#running.set(id, { host, node })
    for (const record of this.#disks[id] ?? []) node.apply(record)
    this.#attachLog(id, host)
    host.step(() => node.start())
  }

  propose(id: NodeId, command: unknown, request: RequestId): void {
    this.#deliver(id, (host, node) => host.step(() => node.propose(command, request)))
  }

  pass(micros: Micros): void {
    vi.advanceTimersByTime(micros / 1_000)
  }

  crash(id: NodeId): void {
    this.#running.get(id)?.host.stop()
    this.#running.delete(id)
  }

  pause(): void {
    throw new Error('a regtest node cannot be paused')
  }

  resume(): void {}

  node(id: NodeId): AnyNode | undefined {
    return this.#running.get(id)?.node
  }

  stop(): void {
    for (const id of this.#ids) this.crash(id)
  }

  #deliver(to: NodeId, action: (host: MachineHost, node: AnyNode) => void): void {
    setTimeout(() => {
      const receiver = this.#running.get(to)
      if (receiver !== undefined) action(receiver.host, receiver.node)
    }, this.#config.linkMicros / 1_000)
  }

  #attachLog(id: NodeId, host: MachineHost): void {
    const disk = this.#disks[id] as NakamotoRecord[]
    const log = {
      appended: disk.length,
      durable: disk.length,
      append: (record: NakamotoRecord) => {
        setTimeout(() => {
          if (this.#running.get(id)?.host !== host) return
          log.durable = disk.push(record)
          host.becameDurable(log.durable)
        }, this.#config.syncMicros / 1_000)
        log.appended += 1
        return log.appended
      },
    }
    host.keepRecords(log)
  }

  /** The host as a probe sees it. Replies wait for `afterRecords`, as JSON-RPC responses do. */
  #adapter(self: NodeId, host: MachineHost): object {
    const replied = (request: RequestId, outcome: Outcome) =>
      this.#audience.replied(request, outcome)
    return {
      self,
      nodes: this.#ids,
      peers: this.#ids.filter((id) => id !== self),
      application,
      send: (to: NodeId, message: NakamotoMessage) => host.send(to + 1, message),
      sendEagerly: (to: NodeId, message: NakamotoMessage) => host.sendEagerly(to + 1, message),
      reply: (request: RequestId, outcome: Outcome) =>
        host.afterRecords(() => replied(request, outcome)),
      replyEagerly: replied,
      now: host.now.bind(host),
      random: host.random.bind(host),
      hash: host.hash.bind(host),
      persist: host.persist.bind(host),
      output: host.output.bind(host),
      setTimer: host.setTimer.bind(host),
      cancelTimer: host.cancelTimer.bind(host),
    }
  }
}

const machineHost: HostUnderTest = {
  name: 'the regtest host',
  cannot: {
    seed: 'its deadlines follow the system clock',
    pause: 'nothing pauses a regtest node',
    passing: 'it passes messages by reference, and the P2P layer encodes them',
    signatures: 'keys belong to wallets',
    work: 'blocks are mined on demand',
  },
  start: (nodeClass, config, audience) => new MachineHosts(nodeClass, config, audience),
}

/** Tests that need no particular ability, and still do not apply. */
const notApplicable = [
  // The node is always 0, and its peers are slots.
  /who it is/,
  // It hosts only Nakamoto, which sends only to its peers.
  /sender itself/,
  // The compiler checks the names of Nakamoto's timers.
  /declared/,
]

describe('the regtest host', () => {
  beforeEach(() => {
    vi.useFakeTimers({ now: 0, toFake: ['setTimeout', 'clearTimeout', 'Date'] })
    // Like the real clock, this one also advances during a step.
    let reads = 0
    vi.spyOn(performance, 'now').mockImplementation(() => {
      reads += 1
      return Date.now() + reads / 1_000
    })
  })

  afterEach(() => {
    vi.restoreAllMocks()
    vi.useRealTimers()
  })

  for (const { name, run } of hostConformance(machineHost)) {
    if (!notApplicable.some((pattern) => pattern.test(name))) it(name, run)
  }
})
