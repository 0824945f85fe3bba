import { Random } from '@quorate/primitives/random'
import { atLeastOnce } from '@quorate/protocol-api/contract/channels'
import { expect, test } from 'vitest'
import { type ChaosLimits, drawChaos } from './chaos.ts'
import { formatFault, parseFault } from './fault-spec.ts'

const limits: ChaosLimits = {
  nodes: 5,
  untilMicros: 10_000_000,
  paceMicros: 500_000,
  leader: 'leader',
  longestOutageMicros: undefined,
  maxClockJumpMicros: 0,
  assumes: {
    channels: 'lossy',
    synchrony: 'partially synchronous',
    shape: 'log',
  },
  restarting: [0, 1, 2, 3, 4],
  stoppingAmong: undefined,
}

const draw = (seed: number, changed: Partial<ChaosLimits> = {}) =>
  drawChaos(new Random(seed), { ...limits, ...changed })

test('faults are deterministic, and differ between seeds', () => {
  expect(draw(1)).toEqual(draw(1))
  expect(draw(2)).not.toEqual(draw(1))
})

test('every fault starts in time, ends, and can be written and read back', () => {
  for (let seed = 0; seed < 200; seed++) {
    for (const fault of draw(seed)) {
      expect(fault.atMicros).toBeLessThan(limits.untilMicros)
      expect(fault.forMicros).toBeGreaterThan(0)
      expect(parseFault(formatFault(fault), 5, ['leader'])).toEqual(fault)
    }
  }
})

test('seeds enable different kinds of fault, and every kind occurs for some seed', () => {
  const kinds = Array.from(
    { length: 200 },
    (_, seed) => new Set(draw(seed).map(({ action }) => action.kind)),
  )
  const all = new Set(kinds.flatMap((some) => [...some]))
  expect([...all].sort()).toEqual(
    'crash cut delay disk-slow duplicate isolate loss partition pause reorder slow'.split(' '),
  )
  for (const kind of all) expect(kinds.some((some) => !some.has(kind))).toBe(true)
})

test('clocks jump only if the protocol allows it, and within its bound', () => {
  const jumps = Array.from({ length: 200 }, (_, seed) =>
    draw(seed, { maxClockJumpMicros: 1000 }),
  ).flatMap((faults) =>
    faults.flatMap(({ action }) => (action.kind === 'clock' ? action.jumpMicros : [])),
  )
  expect(jumps.length).toBeGreaterThan(0)
  expect(Math.max(...jumps)).toBeLessThanOrEqual(1000)
  const without = Array.from({ length: 200 }, (_, seed) => draw(seed)).flat()
  expect(without.some(({ action }) => action.kind === 'clock')).toBe(false)
})

test('if outages must be short, faults come one at a time with time to recover', () => {
  for (let seed = 0; seed < 50; seed++) {
    const faults = draw(seed, { longestOutageMicros: 200_000 })
    for (const [i, { atMicros, forMicros = 0 }] of faults.entries()) {
      expect(forMicros).toBeLessThanOrEqual(200_000)
      const next = faults[i + 1]
      if (next) expect(next.atMicros - atMicros).toBeGreaterThanOrEqual(2 * forMicros)
    }
  }
})

const kinds = (changed: Partial<ChaosLimits>): Set<string> =>
  new Set(
    Array.from({ length: 300 }, (_, seed) => draw(seed, changed)).flatMap((faults) =>
      faults.map(({ action }) => action.kind),
    ),
  )

test('no message is lost or duplicated if the protocol assumes reliable channels', () => {
  const drawn = kinds({ assumes: { ...limits.assumes, channels: 'reliable' } })
  for (const lossy of ['partition', 'cut', 'isolate', 'loss', 'duplicate']) {
    expect(drawn).not.toContain(lossy)
    expect(kinds({})).toContain(lossy)
  }
  expect(drawn).toContain('delay')
})

test('permanent crashes stay within the bound, and no synchronous node is delayed', () => {
  const crashStop = {
    assumes: { channels: atLeastOnce, synchrony: 'synchronous', shape: 'decision' },
    restarting: [],
    stoppingAmong: (nodes: readonly number[]) => nodes.slice(0, 2),
  } as const
  expect(kinds(crashStop)).toEqual(new Set(['crash', 'duplicate']))
  let most = 0
  for (let seed = 0; seed < 200; seed++) {
    const crashes = draw(seed, crashStop).filter(({ action }) => action.kind === 'crash')
    expect(crashes.every(({ forMicros }) => forMicros === undefined)).toBe(true)
    expect(new Set(crashes.map((fault) => formatFault(fault).split('@')[0])).size).toBe(
      crashes.length,
    )
    most = Math.max(most, crashes.length)
  }
  expect(most).toBe(2)
})
