import { machine, natural, union } from '@quorate/protocol-api'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { run } from '@quorate/simulator/run/run'
import { describe, expect, test } from 'vitest'
import { check } from './check.ts'

/** Greets its peers whenever it starts, and counts their greetings until its timer fires. */
class Hello extends machine({
  state: { heard: natural, missed: natural },
  message: union({ hello: {} }),
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: {},
}) {
  start(): void {
    this.broadcast({ kind: 'hello' })
    this.host.setTimer('round', 10_000_000)
  }

  receive(): void {
    this.heard += 1
  }

  timeout(): void {
    this.missed = Math.max(0, this.host.peers.length - this.heard)
  }

  propose(): void {}
  apply(): void {}
}

type Declaration = Partial<Parameters<typeof defineProtocol<Hello>>[0]>

const never = (isWrong: (node: Hello) => boolean): Declaration => ({
  invariants: [
    {
      property: 'greetings',
      broken: (nodes) =>
        [...nodes.values()].some(isWrong) ? { nodes: [], message: 'wrong' } : undefined,
    },
  ],
})
const once = never((node) => node.heard > node.host.peers.length)
const inTime = never((node) => node.missed > 0)
const oneMayBeMissed = never((node) => node.missed > 1)
const nobodyHears = never((node) => node.heard > 0)
const allHear: Declaration = {
  goals: [
    {
      property: 'greetings',
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.heard >= 2),
    },
  ],
}
const synchronous = { synchrony: 'synchronous' } as const

let protocols = 0

function hello(declaration: Declaration): string {
  const base = { family: 'crash', shape: 'none', channels: 'reliable', crashes: 'stop' } as const
  const name = `hello-${protocols++}`
  return defineProtocol({ ...base, name, node: Hello, ...declaration } as never).name
}

/** The assumption that the headline of a violation names. */
function assumptionIn(result: { verdict: string; explanation?: { summary: string } }) {
  expect(result.verdict).toBe('violated')
  const [, clause] = /‘greetings’(.*?): /.exec(result.explanation?.summary ?? '') ?? []
  return clause?.replace(', outside its assumption that ', '')
}

describe('the headline of check', () => {
  const lockstep = { timing: 'lockstep', bounds: { timeouts: 3, crashes: 2 } } as const
  const silent = [0, 1].map((node) => ({ node, attack: 'silent' }))
  // biome-ignore format: one row for each case
  const cases: [what: string, assumption: string, Declaration, Partial<CheckWorld>][] = [
    ['a duplicate', 'no message arrives twice', once, { bounds: { duplications: 1 } }],
    ['a set network', 'no message arrives twice', once, { network: 'set', atMost: { heard: 3 } }],
    ['a loss', 'every message arrives', { ...inTime, ...synchronous }, { timing: 'lockstep', bounds: { losses: 1, timeouts: 3 } }],
    ['a loss in the opening', 'every message arrives', allHear, { opening: [{ lose: 'all' }] }],
    ['a restart', 'crashed nodes do not restart', once, { bounds: { crashes: 1, restarts: 1 } }],
    ['too many crashes', 'at most 1 of 3 nodes is faulty', { ...oneMayBeMissed, ...synchronous }, lockstep],
    ['a twin', 'no node is Byzantine', once, { twins: [{ node: 0 }] }],
    ['too many Byzantine nodes', 'at most 1 of 4 nodes is faulty', { ...oneMayBeMissed, ...synchronous, family: 'byzantine' },
      { nodes: 4, attackers: silent, timing: 'lockstep', bounds: { timeouts: 4 } }],
    ['a late message', 'nodes and messages are never late', { ...inTime, ...synchronous }, { bounds: { timeouts: 1 } }],
    ['a jump', 'clocks do not jump', { ...never((node) => node.host.now() > 60_000_000), clocks: { largestJumpMicros: 0, largestDriftPpm: 0 } },
      { clock: 'global', jumpMicros: [90_000_000, 0, 0], bounds: { timeouts: 1 } }],
    ['a late message that might as well be lost', '', { ...inTime, ...synchronous, channels: 'lossy' }, { bounds: { timeouts: 1 } }],
    ['a duplicate on lossy channels', '', { ...once, channels: 'lossy' }, { bounds: { duplications: 1 } }],
    ['faults that the world only allows', '', nobodyHears, { bounds: { duplications: 1, losses: 1, crashes: 3, restarts: 1 } }],
    ['a Byzantine node that does no harm', '', nobodyHears, { twins: [{ node: 2, second: [] }] }],
    ['a wrong clock that nobody reads', '', inTime, { clock: 'global', driftPpm: [400_000, 0, 0], bounds: { timeouts: 1 } }],
    ['a crash in the opening that does no harm', '', nobodyHears, { opening: [{ crash: 2 }, { restart: 2 }] }],
  ]

  test.for(cases)('for %s names "%s"', async ([, assumption, declaration, world]) => {
    const options = { steps: 0, world: { name: 'given', nodes: 3, ...world } }
    expect(assumptionIn(await check(hello(declaration), options))).toBe(assumption)
  })
})

describe.for([true, false])('the headline of a run, with shrink: %s,', (shrink) => {
  const duplicates = 'duplicate:100%@0s'
  const crashes = [0, 1].flatMap((node) => [`crash:${node}@0s`, `drop-sent:${node}>2@0s`])
  // biome-ignore format: one row for each case
  const cases: [what: string, assumption: string, Declaration, object][] = [
    ['a duplicate', 'no message arrives twice', once, { faults: [duplicates] }],
    ['only the needed one of two faults', 'no message arrives twice', once, { faults: [duplicates, 'clock:0:+1h@0s'] }],
    ['a loss', 'every message arrives', { ...inTime, ...synchronous }, { faults: ['loss:100%@0s+1s'] }],
    ['too many crashes', 'at most 1 of 3 nodes is faulty', { ...oneMayBeMissed, ...synchronous }, { faults: crashes }],
    ['a fault that does no harm', '', nobodyHears, { faults: [duplicates] }],
  ]

  test.for(cases)('for %s names "%s"', async ([, assumption, declaration, settings]) => {
    const scenario = { protocol: hello(declaration), nodes: 3, for: '20s', ...settings }
    expect(assumptionIn(await run(scenario, { shrink }))).toBe(assumption)
  })
})
