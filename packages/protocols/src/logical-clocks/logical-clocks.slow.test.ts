import { explore } from '@quorate/model-checker'
import type { AnyNode, Checker, CheckerContext, Protocol } from '@quorate/protocol-api'
import { Experiment, hunt, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { ClockCondition } from './checks/clock-condition.ts'
import { EventDurability } from './checks/event-durability.ts'
import { ObservedHistory } from './checks/observed-history.ts'
import { StrongClockCondition } from './checks/strong-clock-condition.ts'
import { lamportClocks } from './lamport-clocks.declaration.ts'
import { LamportClocks } from './lamport-clocks.ts'
import { vectorClocks } from './vector-clocks.declaration.ts'
import { VectorClocks, vectorLess } from './vector-clocks.ts'

/** Runs the protocol with other properties than its own. */
function properties(scenario: Scenario, checkers: (context: CheckerContext) => Checker<never>[]) {
  const plan = planOf(scenario)
  const protocol = { ...plan.protocol, checkers } as unknown as Protocol
  return new Experiment({ ...plan, protocol }).complete().report(0).properties
}

describe('the clock condition', () => {
  const scenario = { protocol: 'lamport-clocks', chaos: true, for: '2s' } as const

  test('has no converse: concurrent events have ordered timestamps', () => {
    const strong = properties(scenario, ({ nodes }) => {
      const history = new ObservedHistory<number>(nodes.length)
      const less = (a: number, b: number) => a < b
      return [
        new EventDurability(history),
        new ClockCondition(history, less),
        new StrongClockCondition(history, less),
      ]
    })
    expect(strong.map(({ name, held }) => [name, held])).toEqual([
      ['event durability', true],
      ['clock condition', true],
      ['strong clock condition', false],
    ])
    expect(strong[2]?.witness?.message).toMatch(
      /^event \d+ of node \d did not happen before event \d+ of node \d, and its timestamp \d+ is less than \d+$/,
    )
  })

  test('does not order unrelated events: most pairs in a quiet run are concurrent', () => {
    let history: ObservedHistory<readonly number[]> | undefined
    const quiet = { sendPercent: 1, paceMs: 5 }
    properties({ protocol: 'vector-clocks', for: '1s', parameters: quiet }, ({ nodes }) => {
      history = new ObservedHistory(nodes.length)
      return [new EventDurability(history)]
    })
    const events = [0, 1, 2, 3].flatMap((node) => history?.of(node) ?? []).length
    expect(events).toBeGreaterThan(500)
    expect(history?.concurrentPairs).toBeGreaterThan((0.5 * (events * (events - 1))) / 2)
  })
})

test.for([
  [[0, 0], [0, 0], false],
  [[1, 0], [1, 1], true],
  [[1, 1], [1, 0], false],
  [[2, 0], [0, 2], false],
  [[0, 1], [2, 2], true],
] as const)('of the vectors %j and %j the first is less: %j', ([u, v, less]) => {
  expect(vectorLess(u, v)).toBe(less)
})

/** Explores every interleaving of a few steps of two processes with slow disks, one of which may crash. */
function everyOrder<N extends AnyNode>(protocol: Protocol<N>, nodeClass: Protocol<N>['node']) {
  return explore({
    protocol,
    nodeClass,
    nodes: 2,
    // The first random number selects a send if it is below the send rate, and the second selects the peer. 0
    // and 0.9 cover both cases.
    draws: [0, 0.9],
    bounds: { timeouts: 3, crashes: 1, losses: 1, duplications: 1 },
    disk: 'asynchronous',
  })
}

describe('in every interleaving of two processes', () => {
  test('no process receives a timestamp that is not on disk', { tags: 'long' }, () => {
    expect(everyOrder(lamportClocks, LamportClocks)).toMatchObject({
      verdict: 'held',
      complete: true,
    })
    expect(everyOrder(vectorClocks, VectorClocks)).toMatchObject({
      verdict: 'held',
      complete: true,
    })
  })

  test('sending before writing is detected', () => {
    for (const protocol of [lamportClocks, vectorClocks] as Protocol[]) {
      const mutant = protocol.mutants.find(({ name }) => name === 'sent-before-written')
      const found = everyOrder(protocol, mutant?.node as Protocol['node'])
      expect(found.verdict).toBe('violated')
    }
  })
})

test.each(
  [lamportClocks, vectorClocks].flatMap(({ name, mutants }) =>
    mutants.map((mutant) => [`${name}+${mutant.name}`, mutant.breaks] as const),
  ),
)('chaos shows %s', (variant, breaks) => {
  const { found } = hunt(variant, 10)
  const broken = found?.properties.filter(({ held }) => !held).map(({ name }) => name) ?? []
  expect(broken.some((name) => breaks.includes(name))).toBe(true)
})
