import { expect, test } from 'vitest'
import { comparisonOf, runRound } from './comparison.ts'
import type { Measurement } from './measurement.ts'
import { Missing, outputOf } from './programs.ts'
import { driver, type Side } from './sides.ts'

function side(name: string, given: Partial<Measurement>): Side {
  const printed = { answer: 'held', processorSeconds: 1, wallSeconds: 1, peakBytes: 10, ...given }
  return driver(name, ['echo', JSON.stringify(printed)])
}

test("a ratio is the peer's time divided by ours, whichever side ran first", () => {
  const rounds = [20, 4, 8, 6].map((processorSeconds, round) =>
    runRound(
      side('ours', { processorSeconds: 2 }),
      side('peer', { processorSeconds, peakBytes: 30 }),
      round,
    ),
  )
  expect(comparisonOf(rounds, 'processorSeconds')).toEqual({
    ratio: { median: 3.5, least: 2, most: 10 },
    ours: { seconds: 2, peakBytes: 10 },
    peer: { seconds: 7, peakBytes: 30 },
  })
  expect(comparisonOf(rounds, 'wallSeconds').ratio.median).toBe(1)
})

test('only a complete search has a number of states', () => {
  const statesOf = (answer: string) =>
    comparisonOf([runRound(side('A', { answer }), side('B', { answer }), 0)], 'wallSeconds').states
  expect(['held, 12 states, 30 generated', 'violated'].map(statesOf)).toEqual([12, undefined])
})

test('sides that answer differently are not compared', () => {
  expect(() => runRound(side('A', {}), side('B', { answer: 'violated' }), 0)).toThrow(
    'A says "held", but B says "violated"',
  )
})

test('a toolchain that is missing is told from one that fails', () => {
  expect(() => outputOf(['no-such-toolchain'])).toThrow(Missing)
  expect(() => outputOf(['sh', '-c', 'echo broken >&2; exit 1'])).toThrow('sh failed: broken')
})
