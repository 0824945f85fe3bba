import { Random } from '@quorate/primitives/random'
import type { FaultAction } from '@quorate/simulator/simulation/faults/fault'
import { describe, expect, test } from 'vitest'
import type { SocketCall, SocketEvent } from '../../messages/sockets.ts'
import { DelaySchedule, type Delays } from '../delays.ts'
import type { TestSettings } from '../settings.ts'
import { TestNetwork } from '../test-network.ts'
import { TestTrace } from '../test-trace.ts'
import { echoSettings } from '../testing/echo-settings.ts'
import { Timeline } from '../timeline.ts'
import { Connections } from './connections.ts'

const partition: FaultAction = { kind: 'partition', groups: [[0], [1]] }

/** n0 listens on port 80, and n1 has connected to it with its socket 1, which n0 knows as -1. */
function connected(
  more: Partial<TestSettings> = {},
  seed = 1,
  plan: { delays?: Delays; killAlwaysResets?: true } = {},
) {
  const timeline = new Timeline()
  const trace = new TestTrace(timeline)
  const settings = { ...echoSettings, ...more }
  const network = new TestNetwork({
    settings,
    timeline,
    random: new Random(seed),
    drawsByTime: false,
    overheadMicros: 200,
    arrive() {},
    lose() {},
  })
  const events: string[] = []
  const words: string[] = []
  const warnings: string[] = []
  const connections = new Connections({
    timeline,
    trace,
    network,
    delays: new DelaySchedule(plan.delays, timeline, new Random(seed)),
    killAlwaysResets: plan.killAlwaysResets ?? false,
    warn: (host, text) => warnings.push(`${host} ${text}`),
    deliver({ dest, line, segment }) {
      const event = JSON.parse(line) as SocketEvent
      const what =
        event.type === 'data'
          ? event.writes.map(atob).join('')
          : event.type === 'error'
            ? event.code
            : event.type
      events.push(`${dest} ${what}`)
      words.push(Object.values(segment?.words() ?? {}).join(': '))
      trace.add({ kind: 'deliver', who: dest }, segment?.hashed)
    },
  })
  const call = (host: string, what: SocketCall) => connections.call(host, what)
  const cluster = {
    connections,
    network,
    trace,
    words,
    warnings,
    call,
    write: (host: string, text: string) =>
      call(host, { type: 'write', socket: host === 'n0' ? -1 : 1, data: btoa(text) }),
    connect: (host: string, to: string, socket: number, port = 80) =>
      call(host, { type: 'connect', socket, host: to, port, localPort: 40_000 }),
    /** Lets time pass, and returns what the processes were told meanwhile. */
    after(seconds: number): string[] {
      const endMicros = timeline.nowMicros + seconds * 1e6
      while (timeline.nextMicros <= endMicros) timeline.runNext()
      timeline.nowMicros = endMicros
      return events.splice(0)
    },
  }
  timeline.beginTest()
  call('n0', { type: 'listen', port: 80 })
  cluster.connect('n1', 'n0', 1)
  expect(cluster.after(30)).toEqual(['n0 accept', 'n1 connected'])
  return cluster
}

test('a stream stays whole and in order under any latencies and losses', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const { write, after, network, call } = connected(
      { latencyMs: 50, latencyDistribution: 'exponential' },
      seed,
    )
    network.faults = [{ kind: 'loss', probability: 0.2 }]
    const letters = [...'abcdefghijklmnopqrstuvwxyz']
    const early = letters.flatMap((letter) => {
      write('n1', letter)
      return after(0.01)
    })
    call('n1', { type: 'end', socket: 1 })
    expect([...early, ...after(600)].join('').replaceAll('n0 ', '')).toBe(`${letters.join('')}end`)
  }
})

describe('a partition', () => {
  test('stalls a connection until a retransmission gets through', () => {
    const { write, after, network } = connected()
    network.faults = [partition]
    write('n1', 'a')
    write('n1', 'b')
    expect(after(4)).toEqual([])
    network.faults = []
    expect(after(2)).toEqual([])
    expect(after(1)).toEqual(['n0 ab'])
  })

  test('ends an attempt to connect after 127 s, and a write after 925 s', () => {
    const { write, after, network, connect } = connected()
    network.faults = [partition]
    write('n0', 'a')
    connect('n1', 'n0', 2)
    expect([after(126), after(2), after(796), after(1)]).toEqual([
      [],
      ['n1 ETIMEDOUT'],
      [],
      ['n0 ETIMEDOUT'],
    ])
  })

  test('ends an idle connection only if it has keep-alive probes', () => {
    const { after, network, call } = connected()
    call('n1', { type: 'keep-alive', socket: 1, idleMicros: 5e6 })
    expect(after(60)).toEqual([])
    network.faults = [partition]
    expect([after(9), after(3_000)]).toEqual([[], ['n1 ETIMEDOUT']])
  })
})

describe('a kill', () => {
  test('delivers what was written, ends the connection, and refuses new ones', () => {
    const { write, after, connections, connect } = connected()
    write('n0', 'a')
    connections.killed('n0', new Set())
    expect(after(1)).toEqual(['n1 a', 'n1 end'])
    write('n1', 'b')
    expect(after(1)).toEqual(['n1 ECONNRESET'])
    connect('n1', 'n0', 2)
    expect(after(1)).toEqual(['n1 ECONNREFUSED'])
  })

  test.for([
    ['that the process has not been given', [], [-1], 'ECONNRESET'],
    ['that the program has not read', [true], [], 'ECONNRESET'],
    ['that the program has read late', [true, false], [], 'end'],
  ] as const)('with data %s', ([, reports, waiting, event]) => {
    const { call, after, connections } = connected()
    for (const hasData of reports) call('n0', { type: 'unread', socket: -1, hasData })
    connections.killed('n0', new Set(waiting))
    expect(after(1)).toEqual([`n1 ${event}`])
  })

  test('resets the connection if the plan says that a kill always resets', () => {
    const { after, connections } = connected({}, 1, { killAlwaysResets: true })
    connections.killed('n0', new Set())
    expect(after(1)).toEqual(['n1 ECONNRESET'])
  })
})

describe('split writes', () => {
  const readsOf = (delays: Delays, text: string, seed: number) => {
    const { write, after } = connected({}, seed, { delays })
    write('n1', text)
    return after(1).map((event) => event.slice('n0 '.length))
  }

  test('keep their bytes in order, and a read can end after any of them', () => {
    const text = 'abcdefghijklmnop'
    const ends = new Set<number>()
    for (let seed = 1; seed <= 200; seed += 1) {
      const reads = readsOf({ workMicros: 100, splitShare: 1 }, text, seed)
      expect(reads.join('')).toBe(text)
      for (const read of reads) ends.add(text.indexOf(read) + read.length)
    }
    expect(ends.size).toBe(text.length)
  })

  test('reach only the hosts that the plan names', () => {
    const countOf = (only: string[]) =>
      readsOf({ workMicros: 100, splitShare: 1, only }, 'abcdefgh', 1).length
    expect(countOf(['split:n1', 'poll:n0'])).toBe(1)
    expect(countOf(['split:n0'])).toBeGreaterThan(1)
  })
})

describe('after a power loss', () => {
  const afterPowerLoss = () => {
    const cluster = connected()
    cluster.write('n0', 'a')
    cluster.connections.killed('n0', new Set())
    cluster.connections.lostPower('n0')
    expect(cluster.after(60)).toEqual(['n1 a'])
    return cluster
  }

  test('the peer learns nothing until it sends to the restarted host', () => {
    const { write, after, connections } = afterPowerLoss()
    write('n1', 'b')
    expect(after(1)).toEqual([])
    connections.started('n0')
    expect(after(1)).toEqual(['n1 ECONNRESET'])
  })

  test('the connection is named as half open, until the peer has learnt of it', () => {
    const { write, after, connections } = afterPowerLoss()
    connections.started('n0')
    expect(connections.halfOpen).toEqual([expect.stringMatching(/^n1 .* half-open .* to n0/)])
    write('n1', 'b')
    after(1)
    expect(connections.halfOpen).toEqual([])
  })

  test('a keep-alive probe tells the peer too', () => {
    const { after, connections, call } = afterPowerLoss()
    connections.started('n0')
    expect(after(60)).toEqual([])
    call('n1', { type: 'keep-alive', socket: 1, idleMicros: 5e6 })
    expect(after(6)).toEqual(['n1 ECONNRESET'])
  })
})

test('data for a closed socket is answered with a reset', () => {
  const { write, after, call } = connected()
  call('n0', { type: 'close', socket: -1 })
  expect(after(1)).toEqual(['n1 end'])
  write('n1', 'a')
  expect(after(1)).toEqual(['n1 ECONNRESET'])
})

test('the fault reset tells both ends', () => {
  const { write, after, connections } = connected()
  write('n1', 'a')
  connections.resetAll('n1')
  expect(after(1)).toEqual(['n1 ECONNRESET', 'n0 ECONNRESET'])
})

test('a port of localhost leads to the one host that listens on it', () => {
  const { after, call, connect, warnings } = connected()
  connect('n2', 'localhost', 1)
  expect(after(1)).toEqual(['n0 accept', 'n2 connected'])
  call('n1', { type: 'listen', port: 80 })
  connect('n1', 'localhost', 2)
  expect(after(1)).toEqual(['n1 accept', 'n1 connected'])
  connect('n2', 'localhost', 2)
  expect(after(1)).toEqual(['n2 ECONNREFUSED'])
  expect(warnings).toEqual([expect.stringContaining('several hosts listen on that port')])
})

test.for([
  [['PUT /a HTTP/1.1\r\nHost: n0\r\n\r\n7'], 'PUT /a: #1, 7'],
  [
    ['HTTP/1.1 503 Service Unavailable\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n'],
    '503 Service Unavailable: #1, no',
  ],
  [
    ['HTTP/1.1 101 Switching Protocols\r\n\r\n', '\x81\x82\x01\x02\x03\x04ik'],
    'WebSocket text: #1, hi',
  ],
  [['HTTP/1.1 101 Switching Protocols\r\n\r\n', '\x89\x00'], 'WebSocket ping: #1, 2 bytes'],
  [['PING\r\n'], 'data: #1, PING'],
  [['\x1b[2J'], 'data: #1, 4 bytes'],
  [['\x16\x03\x01\x00\x10\x01'], 'TLS data: #1'],
] as const)('%j is shown as %s', ([writes, expected]) => {
  const { write, after, words } = connected()
  for (const text of writes) {
    write('n1', text)
    after(1)
  }
  expect(words.at(-1)).toBe(expected)
})

test('any bytes are shown as one short line of printable text', () => {
  const random = new Random(1)
  const starts = ['', 'GET / HTTP/1.1\r\n', 'HTTP/1.1 101 \r\n\r\n', '\x81', '\x81\xff', '\r\n\r\n']
  for (let round = 0; round < 200; round += 1) {
    const { write, after, words } = connected()
    for (let left = 3; left > 0; left -= 1) {
      const codes = Array.from({ length: random.pick([1, 5, 3_000]) }, () => random.below(256))
      write('n1', random.pick(starts) + String.fromCharCode(...codes))
      after(1)
    }
    for (const text of words) expect(text).toMatch(/^[ -~…]{1,200}$/)
  }
})

test('the hash covers plain data, but not that of TLS', () => {
  const hashOf = (text: string) => {
    const { write, after, trace } = connected()
    write('n1', text)
    after(1)
    return trace.hash
  }
  expect(hashOf('a')).not.toBe(hashOf('b'))
  expect(hashOf('\x16\x03\x01\x00\x10\x01a')).toBe(hashOf('\x16\x03\x01\x00\x10\x01bc'))
})
