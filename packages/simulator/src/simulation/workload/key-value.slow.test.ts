import { keyValueModel } from '@quorate/properties/linearizability/key-value-model'
import { checkLinearizability } from '@quorate/properties/linearizability/linearizability'
import { decodeCommand } from '@quorate/state-machines/key-value-command'
import { describe, expect, test } from 'vitest'
import type { Simulator, SimulatorOptions } from '../simulator.ts'
import type { StubServer } from '../testing/stub-server.protocol.ts'
import { stubForms } from '../testing/stub-server.protocol.ts'
import { serverOf, setModeOfAll, stubServerSimulator } from '../testing/stub-server-simulator.ts'
import { KeyValueWorkload } from './key-value.ts'
import { defaultKeyValueSettings, type KeyValueSettings } from './key-value-settings.ts'

function start(
  settings: Partial<KeyValueSettings> = {},
  options: Partial<SimulatorOptions> = {},
): { simulator: Simulator; workload: KeyValueWorkload } {
  const all = { ...defaultKeyValueSettings, clients: 1, ...settings }
  const workload = new KeyValueWorkload(all, stubForms)
  return { simulator: stubServerSimulator(workload, all.clients, options), workload }
}

/** Returns every request that reached a node, with that node, in time order. */
function asked(simulator: Simulator): (StubServer['asked'][number] & { node: number })[] {
  return simulator.hosts
    .flatMap(({ self }) =>
      serverOf(simulator, self).asked.map((request) => ({ ...request, node: self })),
    )
    .sort((one, other) => one.atMicros - other.atMicros)
}

const judged = (workload: KeyValueWorkload) =>
  checkLinearizability(workload.history.history(), keyValueModel, { maxStates: 1_000_000 }).verdict

const writesOnly = { readShare: 0 }
const readsOnly = { readShare: 1 }

describe('clients in a closed loop', () => {
  test('send one request at a time, and the next after the reply', () => {
    const { simulator, workload } = start({ clients: 3, thinkMicros: 500 })
    simulator.advance(1_000_000)
    const history = workload.history.history()
    // A round trip takes 2 ms, and the think time is half a millisecond.
    expect(workload.completed).toBeGreaterThan(3 * 380)
    expect(history.length - workload.completed).toBeLessThanOrEqual(3)
    for (let client = 0; client < 3; client++) {
      const own = history.filter((operation) => operation.client === client)
      for (const [i, operation] of own.slice(1).entries()) {
        expect(operation.call).toBe((own[i]?.return as number) + 500)
      }
    }
    expect(workload.completedSinceMark.every((completed) => completed > 380)).toBe(true)
    workload.markProgress()
    expect(workload.completedSinceMark).toEqual([0, 0, 0])
    expect(judged(workload)).toBe('linearizable')
  })

  test('start at different times', () => {
    const { simulator } = start({ clients: 20 })
    simulator.advance(15_000)
    const first = new Map<number, number>()
    for (const { client, atMicros } of asked(simulator)) {
      if (!first.has(client % 20)) first.set(client % 20, atMicros)
    }
    expect(new Set(first.values()).size).toBeGreaterThan(10)
  })

  test('number the writes of a session consecutively, and reads in a separate sequence', () => {
    const { simulator } = start({ clients: 2 })
    simulator.advance(1_000_000)
    for (let client = 0; client < 2; client++) {
      const numbers = (stream: number) =>
        asked(simulator)
          .filter((request) => request.client === client + stream * 2)
          .map(({ sequence, command }) => ({ sequence, kind: command.kind }))
      for (const [stream, kind] of ['write', 'read'].entries()) {
        const requests = numbers(stream)
        expect(requests.length).toBeGreaterThan(100)
        expect(requests).toEqual(requests.map((_, i) => ({ sequence: i + 1, kind })))
      }
    }
  })

  test('send the configured shares of reads and lease reads', () => {
    const { simulator } = start({ clients: 5, readShare: 0.3, leaseShare: 0.6 })
    simulator.advance(2_000_000)
    const requests = asked(simulator)
    const reads = requests.filter(({ command }) => command.kind === 'read')
    const byLease = reads.filter(({ command }) => command.kind === 'read' && command.lease === 1)
    expect(reads.length / requests.length).toBeCloseTo(0.3, 1)
    expect(byLease.length / reads.length).toBeCloseTo(0.6, 1)
  })

  test('never write the same value twice', () => {
    const { simulator } = start({ clients: 3, ...writesOnly })
    simulator.advance(1_000_000)
    const values = asked(simulator).flatMap(({ command }) => {
      const operation = decodeCommand((command as { body: Uint8Array }).body)
      return operation && 'value' in operation ? [operation.value] : []
    })
    expect(values.length).toBeGreaterThan(1_000)
    expect(new Set(values).size).toBe(values.length)
  })

  test('report the latency of each reply', () => {
    const { simulator, workload } = start()
    const latencies: number[] = []
    workload.onLatency = (micros) => latencies.push(micros)
    simulator.advance(100_000)
    expect(new Set(latencies)).toEqual(new Set([2_000]))
    expect(latencies.length).toBe(workload.completed)
  })
})

describe('clients that get no reply', () => {
  test('count the latency until they give up, and report the number of abandoned operations', () => {
    const { simulator, workload } = start({ clients: 1, attempts: 4, timeoutMicros: 50_000 })
    setModeOfAll(simulator, 'drop')
    const latencies: number[] = []
    workload.onLatency = (micros) => latencies.push(micros)
    simulator.advance(1_000_000)
    expect(workload.givenUp).toBeGreaterThan(2)
    expect(latencies).toEqual(new Array(workload.givenUp).fill(200_000))
  })

  test('report how long they have waited so far', () => {
    const { simulator, workload } = start({ clients: 3 })
    setModeOfAll(simulator, 'drop')
    simulator.advance(1_000_000)
    const waits = [...workload.waits(simulator)]
    expect(waits).toHaveLength(3)
    // They began within the first ten milliseconds.
    expect(Math.min(...waits)).toBeGreaterThanOrEqual(990_000)
  })

  test('in an open loop also count the operations queued behind the outstanding one', () => {
    const { simulator, workload } = start({ clients: 5, operationsPerSecond: 100 })
    setModeOfAll(simulator, 'drop')
    simulator.advance(1_500_000)
    const waits = [...workload.waits(simulator)]
    expect(Math.abs(waits.length - 150)).toBeLessThan(4 * Math.sqrt(150))
    expect(Math.max(...waits)).toBeLessThanOrEqual(1_500_000)
  })
})

describe('clients in an open loop', () => {
  test('send requests at the configured rate, at random times', () => {
    const { simulator, workload } = start({ clients: 10, operationsPerSecond: 200 })
    simulator.advance(10_000_000)
    expect(Math.abs(workload.completed - 2_000)).toBeLessThan(4 * Math.sqrt(2_000))
    const calls = workload.history.history().map(({ call }) => call)
    const gaps = calls.slice(1).map((call, i) => call - (calls[i] as number))
    const long = gaps.filter((gap) => gap > 5_000).length / gaps.length
    // A share of 1/e of exponential waits is longer than their mean.
    expect(long).toBeCloseTo(Math.exp(-1), 1)
  })

  test('measure latency from when an operation was due, even if its client was busy', () => {
    const latencies: number[] = []
    const { simulator, workload } = start({ clients: 1, operationsPerSecond: 1_000 })
    workload.onLatency = (micros) => latencies.push(micros)
    simulator.advance(1_000_000)
    // A reply takes 2 ms, so a client completes only half of the due operations, and falls behind.
    expect(latencies.length).toBeCloseTo(500, -2)
    expect(latencies[0]).toBeLessThan(5_000)
    expect(latencies.at(-1)).toBeGreaterThan(300_000)
  })

  test('continue with the next due operation after abandoning one', () => {
    const settings = { operationsPerSecond: 20, attempts: 1, timeoutMicros: 10_000 }
    const { simulator, workload } = start({ ...writesOnly, ...settings })
    setModeOfAll(simulator, 'drop')
    const latencies: number[] = []
    workload.onLatency = (micros) => latencies.push(micros)
    simulator.advance(5_000_000)
    setModeOfAll(simulator, 'serve')
    simulator.advance(10_000_000)
    expect(asked(simulator).length).toBeGreaterThan(150)
    expect(latencies.length).toBeGreaterThan(60)
    expect(latencies.at(-1)).toBeLessThan(200_000)
  })
})

describe('a client whose request is rejected', () => {
  test('follows the leader hint at once, and stays there', () => {
    const { simulator, workload } = start({ clients: 5 })
    for (const id of [1, 2]) serverOf(simulator, id).mode = 'refer'
    simulator.advance(500_000)
    const elsewhere = asked(simulator).filter(({ node }) => node !== 0)
    expect(elsewhere.length).toBeGreaterThan(0)
    for (const { client, sequence, atMicros } of elsewhere) {
      const again = asked(simulator).find(
        (request) =>
          request.node === 0 && request.client === client && request.sequence === sequence,
      )
      expect(again?.atMicros).toBe(atMicros + 2_000)
      expect(atMicros).toBeLessThan(15_000)
    }
    expect(workload.completed).toBeGreaterThan(1_000)
  })

  test('retries elsewhere with backoff, and finally gives up an operation that had no effect', () => {
    const { simulator, workload } = start({ ...writesOnly, attempts: 5 })
    setModeOfAll(simulator, 'refuse')
    simulator.advance(6_000_000)
    const first = asked(simulator).filter(({ sequence }) => sequence === 1)
    expect(first).toHaveLength(5)
    for (const [i, { node, atMicros }] of first.slice(1).entries()) {
      expect(node).not.toBe(first[i]?.node)
      expect(atMicros).toBeGreaterThan((first[i]?.atMicros as number) + 2_000)
    }
    expect(asked(simulator).at(-1)?.sequence).toBeGreaterThan(1)
    // Rejected operations are dropped from the history. Only the last operation may be pending.
    expect(workload.history.history().length).toBeLessThanOrEqual(1)
  })

  test('starts no new operation before the current one ends', () => {
    const { simulator } = start({ attempts: 5 })
    setModeOfAll(simulator, 'refuse')
    simulator.advance(3_000_000)
    const names = asked(simulator).map(({ client, sequence }) => `${client} ${sequence}`)
    const changes = names.filter((name, i) => name !== names[i - 1])
    expect(changes.length).toBe(new Set(names).size)
  })
})

describe('a client that gets no reply', () => {
  const timeoutMicros = 20_000

  test('retries at another node with the same request id, and gets one reply', () => {
    const { simulator, workload } = start({ ...writesOnly, timeoutMicros })
    setModeOfAll(simulator, 'swallow')
    simulator.advance(20_000)
    setModeOfAll(simulator, 'serve')
    simulator.advance(60_000)
    const [one, other] = asked(simulator)
    expect(other).toMatchObject({ client: one?.client, sequence: one?.sequence })
    expect(other?.atMicros).toBe((one?.atMicros as number) + timeoutMicros)
    expect(other?.node).not.toBe(one?.node)
    const [operation] = workload.history.history()
    expect(operation).toMatchObject({ client: 0, call: (one?.atMicros as number) - 1_000 })
    expect(operation?.return).toBe((other?.atMicros as number) + 1_000)
  })

  test('eventually abandons a write, and leaves it pending in the history', () => {
    const { simulator, workload } = start({ ...writesOnly, timeoutMicros, attempts: 3 })
    setModeOfAll(simulator, 'swallow')
    simulator.advance(150_000)
    setModeOfAll(simulator, 'serve')
    simulator.advance(600_000)
    const open = workload.history.history().filter((operation) => operation.return === undefined)
    expect(open.length).toBeGreaterThanOrEqual(2)
    expect(workload.completed).toBeGreaterThan(50)
    const attempts = asked(simulator).filter(({ sequence }) => sequence === 1)
    expect(attempts).toHaveLength(3)
    expect(judged(workload)).toBe('linearizable')
  })

  test('drops an abandoned read from the history, because it has no effect', () => {
    const { simulator, workload } = start({ ...readsOnly, timeoutMicros, attempts: 3 })
    setModeOfAll(simulator, 'drop')
    simulator.advance(500_000)
    expect(new Set(asked(simulator).map(({ sequence }) => sequence)).size).toBeGreaterThan(3)
    expect(workload.history.history().length).toBeLessThanOrEqual(1)
  })

  test('keeps a rejected write pending if an earlier attempt got no reply', () => {
    const { simulator, workload } = start({ ...writesOnly, timeoutMicros, attempts: 3 })
    setModeOfAll(simulator, 'swallow')
    simulator.advance(25_000)
    setModeOfAll(simulator, 'refuse')
    simulator.advance(300_000)
    expect(workload.completed).toBe(0)
    const [first, ...others] = workload.history.history()
    expect(first).toMatchObject({ return: undefined })
    expect(others.length).toBeLessThanOrEqual(1)
  })

  test('accepts a late reply from the first node that it tried, and names that node', () => {
    // Node 0 is so slow that its reply arrives after the client has retried at another node, which drops the
    // request.
    const { simulator, workload } = start(
      { ...writesOnly, timeoutMicros, attempts: 3 },
      { byzantine: new Map([[0, { kind: 'delayed', delayMicros: 30_000 }]]), seed: 3 },
    )
    serverOf(simulator, 1).mode = 'refer'
    serverOf(simulator, 2).mode = 'drop'
    simulator.advance(1_000_000)
    expect(workload.completed).toBeGreaterThan(5)
    expect([...workload.answers].map(({ node }) => node)).toEqual(
      new Array<number>(workload.completed).fill(0),
    )
    const [answer] = workload.answers
    const operation = workload.history
      .history()
      .find(({ client, call }) => client === answer?.client && call === answer.callMicros)
    expect(operation?.return).toBeGreaterThan((operation?.call as number) + 30_000)
  })

  test('ignores replies to abandoned operations', () => {
    const { simulator, workload } = start(
      { ...writesOnly, timeoutMicros: 5_000, attempts: 1 },
      { nodes: 1, byzantine: new Map([[0, { kind: 'delayed', delayMicros: 100_000 }]]) },
    )
    simulator.advance(3_000_000)
    expect(workload.completed).toBe(0)
    expect(serverOf(simulator, 0).ran.length).toBeGreaterThan(10)
    expect(judged(workload)).toBe('linearizable')
  })
})

describe('a client whose session is lost', () => {
  test('starts a new one with an unused id, and counts from one', () => {
    const { simulator, workload } = start({ clients: 2, ...writesOnly })
    simulator.advance(20_000)
    setModeOfAll(simulator, 'expire')
    simulator.advance(23_000)
    setModeOfAll(simulator, 'serve')
    simulator.advance(60_000)
    setModeOfAll(simulator, 'expire')
    simulator.advance(63_000)
    setModeOfAll(simulator, 'serve')
    simulator.advance(90_000)
    const sessions = new Map<number, number[]>()
    for (const { client, sequence } of asked(simulator)) {
      sessions.set(client, [...(sessions.get(client) ?? []), sequence])
    }
    // The two clients use streams 0, 2, 3 and so on; stream 1 is for reads.
    const names = [...sessions.keys()].sort((one, other) => one - other)
    expect(names.slice(0, 4)).toEqual([0, 1, 4, 5])
    expect(names).not.toContain(2)
    expect(names).not.toContain(3)
    for (const sequences of sessions.values()) {
      expect(sequences).toEqual(sequences.map((_, i) => i + 1))
    }
    // Operations that were rejected at the end of a session had no effect.
    const open = workload.history.history().filter((operation) => operation.return === undefined)
    expect(open.length).toBeLessThanOrEqual(2)
    expect(judged(workload)).toBe('linearizable')
  })
})

test('a store that loses a write is detected by its clients alone', () => {
  const { simulator, workload } = start({ clients: 3, keys: 2 })
  simulator.advance(50_000)
  for (const host of simulator.hosts) host.application.restore(emptySnapshot)
  simulator.advance(100_000)
  expect(judged(workload)).toBe('violated')
})

const emptySnapshot = (() => {
  const { simulator } = start()
  return simulator.hostOf(0).application.snapshot()
})()
